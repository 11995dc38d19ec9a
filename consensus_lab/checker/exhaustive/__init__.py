"""`explore`: check every schedule."""
