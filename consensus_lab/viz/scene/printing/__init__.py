"""Print values."""
