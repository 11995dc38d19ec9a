"""Refuse an answer that changes the code that its exercise gave it.

- `starter`: which of the starter's definitions are given, and the refusal.
- `definitions`: whether a class, and all that it uses, is the same in the answer as in the starter.
- `functions`: whether two functions have the same code, apart from comments and layout.
"""
