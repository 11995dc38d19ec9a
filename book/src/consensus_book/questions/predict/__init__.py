"""Widgets for predictions, chapter reviews and the final quiz."""
