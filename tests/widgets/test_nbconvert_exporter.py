"""Tests for the offline HTML exporter and comm message handling."""

import nbformat
import pytest
from nbconvert.exporters import get_exporter

from consensus_lab import System, simulate
from consensus_lab.protocols import MajorityVote
from consensus_lab.widgets import Stage
from consensus_lab.widgets.base import LAZY_MODULES, BaseWidget
from consensus_lab.widgets.nbconvert_exporter import WIDGET_MIME_TYPE, OfflineHTMLExporter

STAGE = Stage(simulate(System(MajorityVote, 3, {0: "red"})))


def notebook(data):
    output = nbformat.v4.new_output("display_data", data)
    return nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell("stage", outputs=[output])])


def test_exporter_is_registered():
    assert get_exporter("consensus-lab") is OfflineHTMLExporter


def test_export_inlines_widget_modules():
    data = STAGE._repr_mimebundle_()[0] | {WIDGET_MIME_TYPE: {"model_id": "a", "version_major": 2, "version_minor": 0}}
    page, _ = OfflineHTMLExporter().from_notebook_node(notebook(data))
    assert 'data-widget="stage"' in page and "window.consensusLab" in page and WIDGET_MIME_TYPE not in page
    for name in ("shared", "stage", *LAZY_MODULES):
        assert f"{name}:'" in page


def test_export_without_widgets_adds_no_scripts():
    page, _ = OfflineHTMLExporter().from_notebook_node(notebook({"text/plain": "3"}))
    assert "consensusLab" not in page


@pytest.fixture
def sent(monkeypatch):
    messages = []
    monkeypatch.setattr(BaseWidget, "send", lambda self, message: messages.append(message))
    return messages


def test_widget_replies_only_to_requests(sent):
    STAGE._on_message(STAGE, {"id": "7", "request": '{"type": "module", "name": "no such"}'}, [])
    STAGE._on_message(STAGE, {"something": "else"}, [])
    assert sent == [{"id": "7", "answer": '{"error":"unknown module \'no such\'"}'}]
