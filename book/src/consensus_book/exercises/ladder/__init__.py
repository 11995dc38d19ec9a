"""The challenge list widget."""
