"""Static SVG figures with alt text, for print and for pages without JavaScript.

`spacetime` draws a run and `graph_picture` a state graph. Each returns a `Picture` in the colors of `style`.
"""
