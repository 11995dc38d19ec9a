"""The listings in the raft chapter."""

LISTINGS = ()
