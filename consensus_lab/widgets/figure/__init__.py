"""The `Figure` widget: a run, with a list of the steps that matter.

A *moment* is one of those steps with its caption; see `moments`. `find_step` finds the step that a phrase such as
"C crashes" describes, and `focus` what the caption is about. `options` validates the arguments of `figure`, and
`export` saves a GIF or a PNG.
"""
