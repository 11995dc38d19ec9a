"""Convert a run to a *scene*: the JSON that widgets and pictures draw.

Start with `types`, which defines that JSON, and `build`, which assembles it. README.md says where each part comes from.

- `printing`: how a value looks.
- `captions`: the sentences about a step.
- `tracing`: the lines of code that ran in a step.
"""
