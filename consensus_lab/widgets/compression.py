"""Compress large widget payloads, so that notebooks and pages stay small. The front end decompresses them."""

import json
import zlib
from base64 import b64decode, b64encode
from typing import Any


def pack(data: Any) -> str:
    """Encode JSON data as zlib-compressed base64 text."""
    text = json.dumps(data, ensure_ascii=False, separators=(",", ":"))
    return b64encode(zlib.compress(text.encode(), 9)).decode()


def unpack(text: str) -> Any:
    """Decode the output of `pack`."""
    return json.loads(zlib.decompress(b64decode(text)))
