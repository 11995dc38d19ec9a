"""`fuzz`: check random schedules."""
