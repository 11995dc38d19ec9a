"""Write down the captions of figures, so that a change to the wording shows as a diff.

A case has its input, which is a run or a reader's move, and then ``----`` and the captions.

Update the files in testdata with ``python -m tests.captions.record``, after ``make notebooks``.
"""

import random
from functools import partial
from importlib import import_module
from pathlib import Path
from unittest.mock import patch

from consensus_lab.widgets import Figure
from tests.book.moves import list_moves, read_figures
from tests.book.variables import PAGES, read_cells, read_payloads

TESTDATA = Path(__file__).with_name("testdata")
PROTOCOLS = sorted(path.stem for path in Path(__file__).with_name("protocols").glob("[a-z]*.py"))
CHAPTERS = [page for page in PAGES if page.startswith("0")]


def draw(name):
    return import_module(f"tests.captions.protocols.{name}").figure()


def format_section(title, moments):
    return "".join([f"{title}\n", *(f"{step:4}  {caption}\n" for step, caption in moments)])


def format_figure(payload):
    sections = []
    for entry, branches in zip(payload["entries"], payload["moments"], strict=True):
        for scene, moments in zip(entry["seeds"][0], branches, strict=True):
            sections.append(format_section(entry["title"], [(each["k"], each["text"]) for each in moments]))
            sections.append(f"      Ending: {scene['ending']}\n\n")
    return "".join(sections)


def record_protocols():
    """Put each protocol's run above its captions."""
    sections = []
    for name in PROTOCOLS:
        with patch(f"tests.captions.protocols.{name}.Figure", wraps=Figure) as create:
            captions = format_figure(draw(name).payload)
        sections.append(f"protocols/{name}.py\n{create.call_args.args[0].transcript()}\n----\n{captions}")
    return "".join(sections)


def record_figures():
    return "".join(format_figure(payload) for page in CHAPTERS for payload in read_payloads(read_cells(page), "figure"))


def record_forks(page):
    """Make one move in each of a page's figures. Its title picks the move."""
    sections = []
    for title, shown in read_figures(page).items():
        options = [(at, move) for at in shown.stops for move in list_moves(shown.scene, at)]
        at, move = random.Random(title).choice(options)
        moments = [(step, caption) for step, caption in shown.fork(at, **move)["moments"] if step > at]
        sections.append(format_section(f"{title}, after step {at}: {move}\n----", moments) + "\n")
    return "".join(sections)


RECORDS = {"protocols": record_protocols, "figures": record_figures}
RECORDS |= {f"forks_{page}": partial(record_forks, page) for page in CHAPTERS}

if __name__ == "__main__":
    for name, record in RECORDS.items():
        (TESTDATA / f"{name}.txt").write_text(record(), encoding="utf-8")
