"""Conversion of runs to and from JSON."""
