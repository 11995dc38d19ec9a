"""Checking a protocol gives the same result whether its package is installed or in a source tree."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

import consensus_book
import consensus_lab

PACKAGE = """
from consensus_lab import Message, Node

SEEN = []


class Hello(Message):
    pass


class Box:
    def __init__(self, item):
        self.item = item


class Greeter(Node):
    def propose(self, value):
        self.broadcast(Hello())

    def receive(self, sender, message):
        self.decide(Box(1).item)


class Leaky(Greeter):
    def receive(self, sender, message):
        SEEN.append(sender)
"""
SCRIPT = """
import consensus_book
import greeters
from consensus_book.chapters.paxos import PromiseAgain
from consensus_lab import ProtocolError, System, explore
from consensus_lab.model.formats.class_lookup import collect_value_classes


class Derived(greeters.Leaky):
    pass


print(consensus_book.__file__)
for protocol in greeters.Greeter, greeters.Leaky, Derived, PromiseAgain:
    try:
        print(explore(System(protocol, 2, {0: 1, 1: 2}, timeouts=0)))
    except ProtocolError as error:
        print(error)
    print(sorted(collect_value_classes([protocol])))
"""


@pytest.fixture(scope="module")
def outputs(tmp_path_factory):
    """The script's output with the packages in a source folder, and in site-packages."""
    texts = []
    for name in "src", "site-packages":
        folder = tmp_path_factory.mktemp("install") / name
        shutil.copytree(Path(consensus_book.__file__).parent, folder / "consensus_book")
        (folder / "greeters.py").write_text(PACKAGE, encoding="utf-8")
        path = os.pathsep.join([str(folder), str(Path(consensus_lab.__file__).parent.parent)])
        command = [sys.executable, "-c", SCRIPT]
        text = subprocess.check_output(command, env=os.environ | {"PYTHONPATH": path}, text=True)
        location, _, rest = text.partition("\n")
        assert Path(location).is_relative_to(folder)
        texts.append(rest)
    return texts


@pytest.mark.ci
def test_reports_do_not_depend_on_location(outputs):
    in_source, installed = outputs
    assert in_source == installed and installed.count("configurations explored") == 2


@pytest.mark.ci
def test_installed_protocol_cannot_change_a_global(outputs):
    _, installed = outputs
    assert installed.count("it changes SEEN") == 2
