"""The listings in the voting chapter."""

LISTINGS = ()
