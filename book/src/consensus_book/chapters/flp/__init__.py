"""The FLP chapter's questions and exercise, its `adversary`, and the game in which the reader takes its place."""
