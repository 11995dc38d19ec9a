"""What a run must satisfy."""
