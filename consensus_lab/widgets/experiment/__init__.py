"""The `Experiment` widget."""
