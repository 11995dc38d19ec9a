"""Write a reproducible wheel of both packages for Pyodide, straight from the source tree."""

import hashlib
import tomllib
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
PYPROJECT = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
PACKAGES = [ROOT / path for path in PYPROJECT["tool"]["hatch"]["build"]["targets"]["wheel"]["packages"]]


def write_wheel(folder, *, bundles):
    """Write the wheel and return its name. The build number is a digest, so browsers never use a stale copy.

    `bundles` includes the widgets' JavaScript and CSS, which a kernel serves but the page's worker doesn't.
    """
    project = PYPROJECT["project"]
    name = f"consensus_lab-{project['version']}"
    metadata = {
        "METADATA": f"Metadata-Version: 2.1\nName: {project['name']}\nVersion: {project['version']}\n",
        "WHEEL": "Wheel-Version: 1.0\nGenerator: consensus-lab\nRoot-Is-Purelib: true\nTag: py3-none-any\n",
        "RECORD": "",
    }
    files = {f"{name}.dist-info/{path}": text.encode() for path, text in metadata.items()}
    patterns = [
        "*.py",
        "solutions/*.md",
        "printed/*.txt",
        "printed/*.json",
        *(["bundles/*.js", "bundles/*.css"] if bundles else []),
    ]
    for package in PACKAGES:
        for path in sorted(path for pattern in patterns for path in package.rglob(pattern)):
            files[path.relative_to(package.parent).as_posix()] = path.read_bytes()
    files.pop("consensus_book/bundles/python.js", None)  # This is the page's worker, which no kernel serves.
    digest = hashlib.sha256(repr(files).encode()).hexdigest()[:12]
    filename = f"{name}-0{digest}-py3-none-any.whl"
    with zipfile.ZipFile(folder / filename, "w") as wheel:
        for path, content in files.items():
            wheel.writestr(zipfile.ZipInfo(path), content, zipfile.ZIP_DEFLATED)
    return filename
