"""Decide where each configuration of a state graph goes on the page.

`layout` groups the configurations into the *points* that are drawn, and `barycenter` orders them so that few edges
cross. The result is a `GraphPayload`, which the widget draws.
"""
