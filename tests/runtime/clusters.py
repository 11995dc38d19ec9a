"""Wait for the nodes of a cluster, and talk to them."""

import json
import time

from consensus_lab.model.formats.json_values import encode_value

TIMEOUT = 20  # seconds; generous, for busy machines


def wait_until(condition, seconds=TIMEOUT):
    """Poll `condition` until it returns a truthy value, and return that value."""
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise TimeoutError(f"condition not met within {seconds} s")
        time.sleep(0.01)
    return result


def wait_for_value(cluster, node):
    return cluster.write_once(node).final_value().result(TIMEOUT)


def encode_line(message):
    return json.dumps(encode_value(message)).encode() + b"\n"
