"""Randomized schedule search: `fuzz` runs biased schedulers, and shrinks what they find."""
