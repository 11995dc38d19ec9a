"""A run as JSON, and as text."""
