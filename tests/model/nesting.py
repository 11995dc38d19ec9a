"""Build deeply nested values."""


def nest(depth, wrap=lambda inner: {"k": inner}):
    """Return 0 inside `depth` containers, by default dicts."""
    value = 0
    for _ in range(depth):
        value = wrap(value)
    return value
