"""The Raft playground: a cluster that keeps running while the reader crashes servers, cuts links and sends commands.

Python keeps no state between requests. The browser sends a `spec`, which is a seed and everything that the reader has
done so far, and gets back an `excerpt` of the run around the current time. In reading order:

- `widget` is what a notebook shows, and `playground_requests` answers its requests.
- `missions` has the goals, and the position from which each starts.
- `servers` decides what runs: the book's Raft, perhaps as one of its buggy `variants`, or the reader's own.
- `simulation` turns a spec into a run, and `failures` finds where a reader's run has to stop.
- `excerpt` assembles the reply from a `scene` and the `narration`, which both count `votes`.

The front end is in ``web/book/raft_lab/``.
"""
