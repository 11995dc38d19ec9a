"""The listings in the replication chapter."""

LISTINGS = ()
