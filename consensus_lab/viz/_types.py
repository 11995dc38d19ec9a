"""Type aliases shared by scenes, figures and request handlers."""

from typing import Any

JsonObject = dict[str, Any]
