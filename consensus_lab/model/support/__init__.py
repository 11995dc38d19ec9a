"""Helpers for the model: argument validation, text, and notebook support. None of them defines a rule."""
