"""Look at users' Python, which may be in a notebook and may change at any time.

`source` reads a function's text and the names that it uses. `class_versions` keeps old runs working after a class is
*replaced*, by running its cell again. `debugging` makes ``print`` and ``breakpoint`` work in a handler.
"""
