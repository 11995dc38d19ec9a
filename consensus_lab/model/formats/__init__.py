"""A run in other forms.

- As JSON, for links and files: `json_runs`, with `json_values` for the values and `class_lookup` for the classes.
- As text, one line for each step: `transcript`.
- As a graph of causes: `happens_before`.
"""
