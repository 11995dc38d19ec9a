"""Tell a notebook about the model's work, without the model importing Jupyter or the widgets.

`activity` says how far a long job has got, and `cell_progress` shows that under the cell. `rich_display` shows a result
as a widget, and `precompute` says whether that is for a page without a kernel.
"""
