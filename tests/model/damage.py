"""Damage JSON data at random."""

import copy

from hypothesis import strategies as st


def iter_paths(data, path=()):
    yield path
    for key in data if isinstance(data, dict) else range(len(data)) if isinstance(data, list) else ():
        yield from iter_paths(data[key], (*path, key))


def damage(tree, draw, replacements):
    """Delete or replace up to three random parts of a JSON tree."""
    for _ in range(draw(st.integers(1, 3))):
        *path, last = draw(st.sampled_from([path for path in iter_paths(tree) if path]))
        parent = tree
        for key in path:
            parent = parent[key]
        if draw(st.booleans()):
            parent[last] = copy.deepcopy(draw(replacements))
        else:
            del parent[last]
        if not tree:
            break
