"""Lay out a state graph."""
