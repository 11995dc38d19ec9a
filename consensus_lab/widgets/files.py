"""Write the files that widgets are saved as."""

import os
import shutil
from pathlib import Path


def replace_file(path: Path, data: bytes) -> None:
    """Write a file in one step, so that an error leaves the old one. A link and the file's permissions are kept."""
    if path.exists() and not (path.is_file() and os.access(path, os.W_OK)):
        path.write_bytes(data)  # Renaming would replace a device such as /dev/stdout, or a read-only file.
        return
    target = path.resolve()
    draft = target.with_name(f"draft-{os.urandom(8).hex()}.tmp")
    try:
        draft.write_bytes(data)
        if target.exists():
            shutil.copymode(target, draft)
        draft.replace(target)
    except OSError as error:
        raise OSError(error.errno, error.strerror, str(path)) from None  # The caller has never heard of the draft.
    finally:
        draft.unlink(missing_ok=True)
