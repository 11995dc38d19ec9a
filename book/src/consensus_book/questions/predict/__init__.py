"""Widgets for predictions, quizzes, reviews and progress tracking."""
