"""The interactive Raft playground."""
