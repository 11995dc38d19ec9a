"""Sliders that rerun a function and play its figure or plot its measurements."""
