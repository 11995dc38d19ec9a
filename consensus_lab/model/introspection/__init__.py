"""Look at users' Python: its source, its redefinitions, and what it prints."""
