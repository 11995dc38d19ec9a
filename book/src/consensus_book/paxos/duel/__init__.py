"""The dueling proposers game."""
