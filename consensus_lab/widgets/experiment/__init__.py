"""The `Experiment` widget: a function with sliders.

A *setting* is one position of every slider, and a *frame* is what the function shows for it; see `frames`.
`measurements` presents the numbers.
"""
