"""The search engine.

`encoding` packs a configuration into an int, `successors` generates successors, and `breadth_first` is the main loop.
It extends a `search_state`.
"""
