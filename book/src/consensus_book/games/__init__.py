"""What the adversary game and the duel share."""
