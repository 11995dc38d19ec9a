"""The listings in the consensus chapter."""

LISTINGS = ()
