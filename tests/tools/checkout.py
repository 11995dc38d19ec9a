"""Edit and build a copy of the repository."""

import os
import re
import shutil
import subprocess
import sys
from contextlib import contextmanager
from hashlib import sha256

from tools.build import SETTINGS
from tools.cache import ROOT


class Checkout:
    """A copy of the sources that shares the repository's installed packages."""

    def __init__(self, root):
        self.root, self.site = root, root / "_build" / "html"
        for name in "book", "consensus_lab", "tools", "web":
            shutil.copytree(ROOT / name, root / name, ignore=shutil.ignore_patterns("node_modules"))
        for name in SETTINGS:
            shutil.copy(ROOT / name, root / name)
        (root / ".venv").symlink_to(ROOT / ".venv")
        (root / "web" / "node_modules").symlink_to(ROOT / "web" / "node_modules")
        self.environment = os.environ | {"PYTHONPATH": os.pathsep.join(map(str, [root, root / "book" / "src"]))}

    def edit(self, name, old, new):
        """Edit a file but keep its modification time, as restoring a backup does."""
        path = self.root / name
        text, stat = path.read_text(encoding="utf-8"), path.stat()
        assert old in text
        path.write_text(text.replace(old, new, 1), encoding="utf-8")
        os.utime(path, ns=(stat.st_atime_ns, stat.st_mtime_ns))

    def start(self, *arguments):
        options = {"cwd": self.root, "env": self.environment, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        return subprocess.Popen([sys.executable, *arguments], text=True, **options)

    def run(self, code, status=0):
        """Run Python code in the copy, check its exit status, and return its output."""
        process = self.start("-c", code)
        output, _ = process.communicate()
        assert process.returncode == status, output
        return output

    def build(self, status=0, strict=False):
        code = f"from tools import build, build_scripts; build_scripts.bundle(); build.build({strict=})"
        return self.run(code, status)

    @contextmanager
    def preview(self, patch, *options):
        """Serve the book as `make book` does, after running the code `patch`, and yield its URL."""
        script = f"from tools import build, preview\n{patch}\npreview.main()"
        with self.start("-c", script, "0", *options) as process:
            try:
                yield next(url[0] for line in process.stdout if (url := re.search(r"http://\S+", line)))
            finally:
                process.kill()

    def read_site(self):
        """Return a digest of each built file, by path."""
        files = [path for path in self.site.rglob("*") if path.is_file()]
        return {str(path.relative_to(self.site)): sha256(read_reproducible_part(path)).hexdigest() for path in files}


def read_reproducible_part(path):
    return re.sub(rb'"(created|last_modified)": "[^"]*"', b"", path.read_bytes())  # JupyterLite's file listings
