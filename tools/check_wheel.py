"""Check that an installed wheel is complete. ``make test-wheel`` runs this in an empty environment."""

import re
import sys
from contextlib import chdir
from pathlib import Path

import consensus_book.worker
import consensus_lab

package = Path(consensus_lab.__file__).parent
assert package.is_relative_to(sys.prefix), f"imported {package} instead of the installed wheel"

for name in "fonts.css", "kernel.js", "library.js", "library.css", "saved_page.css":
    assert (package / "widgets" / "bundles" / name).is_file(), f"{name} is missing from the wheel"

book = Path(consensus_book.__file__).parent
assert book.parent == package.parent, f"imported {book} instead of the installed wheel"
assert (book / "bundles" / "editor.js").is_file(), "editor.js is missing from the wheel"

readme = (Path(__file__).parents[1] / "README.md").read_text(encoding="utf-8")
with chdir(sys.prefix):
    exec(re.search(r"```python\n([^`]*)```", readme)[1])
    assert Path("split_vote.html").is_file()
assert (book / "printed" / "narration.json").is_file(), "narration.json is missing from the wheel"

print("The wheel includes both packages and the widgets.")
