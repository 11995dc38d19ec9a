"""The adversary game's board and positions, and the frame of the puzzles."""
