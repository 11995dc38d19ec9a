"""Read the widgets' payloads in a notebook's stored outputs."""

import json
import re

from consensus_lab.widgets.compression import unpack

PAYLOAD = re.compile(r'data-widget="(\w+)"><script type="application/(json|zlib)">([^<]*)</script>')
PACKED = re.compile(r'(?:(?<=<script type="application/zlib">)|(?<="packed": ")|(?<="packed":"))[\w+/=]+')


def iter_widgets(html):
    """Yield the kind and the payload of each widget in an output."""
    for kind, encoding, text in PAYLOAD.findall(html):
        yield kind, json.loads(text) if encoding == "json" else unpack(text)


def decompress_payloads(text):
    """Replace the compressed JSON in an output, at any depth, with what it contains."""
    return PACKED.sub(lambda match: decompress_payloads(json.dumps(unpack(match[0]))), text)
