"""The search engine.

`encoding` packs a configuration into an int, `successors` generates successors, and `breadth_first` is the main loop.
It extends a `search_state`. `selection` moves large searches to the C implementation in `wasm_engine`.
"""
