"""Answer the browser's requests. Nothing here may import anywidget."""
