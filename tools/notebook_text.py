"""Print a notebook's sources and printed output, for Git to compare: ``make diff``.

nbdime can't do this, because it shows the whole of each changed output, and a figure's has its scene and its picture.
"""

import json
import sys
from pathlib import Path


def iter_text(notebook):
    for cell in notebook["cells"]:
        yield " ".join(["# %%", cell["cell_type"], *cell["metadata"].get("tags", ())])
        yield "".join(cell["source"])
        for output in cell.get("outputs", ()):
            text = output.get("text") or output.get("data", {}).get("text/plain") or output.get("evalue", "")
            for line in "".join(text).splitlines():
                yield f"| {line}"


if __name__ == "__main__":
    print(*iter_text(json.loads(Path(sys.argv[1]).read_bytes())), sep="\n")
