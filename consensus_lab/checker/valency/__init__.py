"""Which values can still be decided, as in FLP."""
