"""Convert runs and state graphs to the JSON that widgets and figures draw.

Start with `types`, which defines that JSON, and `scene`, which builds it. README.md is a guide to the other modules.
"""
