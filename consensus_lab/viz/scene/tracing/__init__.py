"""Find the lines of code that ran in each step."""
