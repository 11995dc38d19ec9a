"""Write captions."""
