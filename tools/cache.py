"""Skip a build step if its inputs have the same contents as when it last succeeded."""

import hashlib
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
PACKAGES = ROOT / "consensus_lab", ROOT / "book" / "src" / "consensus_book"
WEB = ROOT / "web"
WEB_SOURCES = WEB / "lab", WEB / "book", WEB / "scripts"


def list_files(*folders, suffixes=None):
    """Return the files under `folders`, apart from hidden files and bytecode."""
    return sorted(
        path
        for folder in folders
        for path in folder.rglob("*")
        if (suffixes is None or path.suffix in suffixes)
        and not any(part.startswith((".", "__pycache__")) for part in path.relative_to(folder).parts)
        and path.is_file()
    )


def compute_digest(inputs):
    """Return a digest of some strings and files. A file counts with its name and its contents."""
    digest = hashlib.sha256()
    for item in inputs:
        content = item.read_bytes() if isinstance(item, Path) else b""
        digest.update(f"{item}\0{len(content)}\0".encode() + content)
    return digest.hexdigest()


def run_if_changed(action, inputs, stamp, outputs=()):
    """Call `action` unless the file `stamp` holds the digest of `inputs` and all the `outputs` exist.

    A stamp in the folder that the action fills needs no `outputs`, since it is deleted with that folder.
    """
    digest = compute_digest(inputs)
    if all(path.exists() for path in (stamp, *outputs)) and stamp.read_text(encoding="ascii") == digest:
        return
    stamp.unlink(missing_ok=True)  # An interrupted action must not leave the previous stamp behind.
    action()
    stamp.write_text(digest, encoding="ascii")
