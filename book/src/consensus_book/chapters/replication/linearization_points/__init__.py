"""The widget in which the reader picks linearization points."""
