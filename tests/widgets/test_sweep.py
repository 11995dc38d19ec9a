"""Tests for the Sweep widget and its request handler."""

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from consensus_book.deeper.sweeps import split_vote
from consensus_lab import sweep
from consensus_lab.model.errors import ProtocolError
from consensus_lab.widgets import Sweep
from consensus_lab.widgets.dispatch import handle_request
from consensus_lab.widgets.sweep.handlers import EXPERIMENTS

POINT = {"n": 4, "spread": 1, "loss": 0.2}


def request_batch(**changes):
    return handle_request({"type": "sweep", "experiment": "split", "point": POINT, "counts": {}, "seeds": 10} | changes)


def test_batches_add_up_to_a_sweep():
    counts = {}
    for seeds in (7, 20, 3):
        counts = json.loads(json.dumps(request_batch(counts=counts, seeds=seeds)))["sweep"]["counts"]
    expected = sweep(split_vote, [POINT], seeds=30)[0].counts
    assert counts == {outcome: expected.get(outcome, 0) for outcome in EXPERIMENTS["split"].outcomes}


def test_reports_proportions_intervals_and_caption():
    counts = {"decides red": 60, "decides blue": 10, "splits": 25, "waits": 5}
    result = request_batch(counts=counts, seeds=0)["sweep"]
    assert [row["text"] for row in result["rows"]] == ["60.0%", "10.0%", "25.0%", "5.0%"]
    assert result["rows"][1]["between"] == "5.5% to 17.4%" and result["name"] == "4 nodes, spread 1, 20% loss"
    assert result["caption"] == (
        "25 of 100 votes split, or 25.0%. With 95% confidence, the true share is between 17.5% and 34.3%. "
        "In 5 more, too many messages were lost for anyone to decide."
    )
    fault_free = {"n": 5, "spread": 0, "loss": 0}
    assert request_batch(point=fault_free)["sweep"]["caption"].startswith("None of 10 votes split, and none ever will")
    assert "at most 27.8%" in request_batch(point=fault_free | {"n": 4})["sweep"]["caption"]
    assert request_batch(seeds=0)["sweep"]["caption"] == "No vote has been held yet."


@pytest.mark.parametrize(
    "changes",
    [
        {"point": None}, {"point": {"n": 4}}, {"point": POINT | {"n": 1000}}, {"point": POINT | {"n": True}},
        {"point": POINT | {"loss": [1]}}, {"point": POINT | {"spread": float("nan")}}, {"point": POINT | {"more": 1}},
        {"counts": 3}, {"counts": {"splits": -1}}, {"counts": {"splits": 10**9}}, {"counts": {"<b>": 1}},
        {"experiment": "<b>"}, {"experiment": ["split"]},
        {"seeds": 10**6}, {"seeds": -1}, {"seeds": "all"}, {"counts": {"splits": 99_999}},
    ],
)  # fmt: skip
def test_rejects_invalid_request(changes):
    reply = request_batch(**changes)
    assert reply.keys() == {"error"} and "\n" not in reply["error"] and len(reply["error"]) < 300


JSON = st.recursive(
    st.none() | st.booleans() | st.integers() | st.floats() | st.text(max_size=5),
    lambda inner: st.lists(inner, max_size=3) | st.dictionaries(st.text(max_size=5), inner, max_size=3),
    max_leaves=5,
)


REQUESTS = {"experiment": JSON, "point": JSON, "counts": JSON, "seeds": JSON | st.integers(0, 5)}


@given(st.fixed_dictionaries({}, optional=REQUESTS))
def test_sweep_request_handles_arbitrary_json(changes):
    # A crash in the handler would add an "internal" key.
    assert request_batch(**{"seeds": 1} | changes).keys() <= {"sweep", "error"}


def test_rejects_unknown_experiment():
    with pytest.raises(ProtocolError, match="unknown experiment 'duel'; choose from split"):
        Sweep("duel")


def test_static_output_and_kernel_reply():
    widget = Sweep("split", seeds=5, title="</script><b>Splits")
    assert repr(widget) == "Sweep('split', 8 settings, 5 seeds each)"
    data, _ = widget._repr_mimebundle_()
    assert data["text/html"].startswith('<div class="cl-sweep" data-widget="sweep"><script type="application/json">')
    assert "<b>" not in data["text/html"] and data["text/html"].count("</script>") == 1
    assert "<b>" not in data["image/svg+xml"] and 'alt="' in data["text/html"]
    assert Sweep("split", seeds=5, title="</script><b>Splits").payload == widget.payload
    message = {"type": "sweep", "experiment": "split", "point": POINT, "counts": {}, "seeds": 5}
    reply = widget.request(json.dumps(message))
    assert json.loads(reply) == handle_request(message)
