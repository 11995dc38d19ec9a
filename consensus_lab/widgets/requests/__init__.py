"""Answer the browser's requests. Pyodide runs this too, so nothing here may import anywidget.

A *request* is a JSON object with a ``type``. `dispatch` finds its *handler*, and `parsing` validates its fields. The
handlers in `runs` change a run, and the one in `graphs` replays a path of a state graph. `continuation` decides
where a simulated fork stops.
"""
