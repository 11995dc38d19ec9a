"""The `Figure` widget."""
