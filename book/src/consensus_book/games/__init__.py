"""The part of a game that knows nothing about its rules: the positions on its board."""
