"""Build JupyterLite with the book's notebooks and both packages preinstalled.

The kernel and the widgets are served as wheels, listed in a Pyodide lock file so that cells can import them without
installing anything. Compiled packages, such as matplotlib, come from Pyodide's CDN.

JupyterLite saves a notebook in the browser as soon as a cell has run, and from then on prefers that copy to the site's.
So a notebook's name has the book's edition, as in ``04_paxos-4623dab0.ipynb``. A folder for each edition wouldn't do:
JupyterLite confuses the sessions of two notebooks with the same name, and hides the files in a folder that is gone.
"""

import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
import zipfile
from importlib.metadata import version
from pathlib import Path

from tools.bootstrap import VENV, run_pip
from tools.cache import ROOT, WEB, compute_digest, run_if_changed
from tools.pyodide_wheel import write_wheel
from tools.repository import link_to_repository, read_config

BOOK = ROOT / "book"
REQUIREMENTS = ROOT / "tools/requirements/requirements-lite.txt"
PYODIDE = WEB / "node_modules" / "pyodide"
PROGRAM = VENV / "lite" / "program"
WHEELS = VENV / "lite" / "wheels"
EXTENSIONS = PROGRAM / "share/jupyter/labextensions"
KERNEL = "@jupyterlite/pyodide-kernel-extension"
CDN = "https://cdn.jsdelivr.net/pyodide/v{}/full/"

# Versions come from Pyodide's lock file, or else from this environment.
PACKAGES = (
    "asttokens decorator executing ipython ipython-pygments-lexers jedi matplotlib-inline micropip packaging parso "
    "prompt-toolkit pure-eval pygments stack-data traitlets typing-extensions wcwidth "
    "anywidget comm ipywidgets networkx psygnal tqdm"
).split()
PAGE_SUFFIXES = (".bib", ".ipynb", ".md", ".svg")
NOTEBOOK_LINK = re.compile(r"(\]\([\w./-]+)\.ipynb")  # relative links only
KERNEL_PACKAGES = ("ipykernel", "piplite", "pyodide_kernel")


def install():
    """Install JupyterLite's builder and download the kernel's wheels, unless they are up to date."""
    lock = read_lock()
    locked, python = lock["packages"], lock["info"]["python"].rpartition(".")[0]
    pins = [f"{name}=={locked[name]['version'] if name in locked else version(name)}" for name in PACKAGES]
    pure = ["--only-binary=:all:", "--implementation=py", "--abi=none", "--platform=any", f"--python-version={python}"]

    def download():
        shutil.rmtree(VENV / "lite", ignore_errors=True)
        run_pip("install JupyterLite", "install", "--no-deps", "--target", PROGRAM, "--requirement", REQUIREMENTS)
        run_pip("download JupyterLite's packages", "download", "--no-deps", "--dest", WHEELS, *pure, *pins)

    run_if_changed(download, [REQUIREMENTS.read_text(encoding="utf-8"), *pure, *pins], VENV / "lite" / "stamp")


def build(folder):
    """Replace `folder` with a JupyterLite site, which must be served from a subdirectory of the built book."""
    install()
    shutil.rmtree(folder, ignore_errors=True)
    with tempfile.TemporaryDirectory() as temporary:
        wheels = Path(temporary) / "packages"
        wheels.mkdir()
        for wheel in [*WHEELS.glob("*.whl"), *find_kernel_wheels()]:
            shutil.copy(wheel, wheels)
        write_wheel(wheels, bundles=True)
        packages = write_lock(wheels)
        configure(Path(temporary), packages)
        result = subprocess.run(
            [sys.executable, "-m", "jupyterlite_core", "build", "--output-dir", folder],
            cwd=temporary,
            env={**os.environ, "PYTHONPATH": str(PROGRAM)},
            capture_output=True,
            text=True,
        )
        if result.returncode:
            sys.exit(f"JupyterLite was not built:\n{result.stdout}{result.stderr}")
        shutil.copytree(wheels, folder / "packages", dirs_exist_ok=True)


def list_pages(book):
    """Return the files of the folder `book` that JupyterLite shows, relative to it."""
    paths = (path.relative_to(book) for path in sorted(book.rglob("*")) if path.suffix in PAGE_SUFFIXES)
    return [path for path in paths if not {".ipynb_checkpoints", "_static", "src"} & set(path.parts)]


def compute_edition(book=BOOK):
    """Return a short digest of the sources of the notebooks' cells."""
    sources = {
        path.as_posix(): ["".join(cell["source"]) for cell in json.loads((book / path).read_bytes())["cells"]]
        for path in list_pages(book)
        if path.suffix == ".ipynb"
    }
    return compute_digest([json.dumps(sources)])[:8]


def find_kernel_wheels():
    return [next((EXTENSIONS / KERNEL / "static/pypi").glob(f"{name}-*.whl")) for name in KERNEL_PACKAGES]


def configure(source, packages):
    """Write the pages and settings that JupyterLite is built from."""
    edition = compute_edition()
    for path in list_pages(BOOK):
        page = BOOK / path
        copy = source / "files" / "book" / path
        copy.parent.mkdir(parents=True, exist_ok=True)
        if path.suffix == ".ipynb":
            copy.with_stem(f"{path.stem}-{edition}").write_text(convert_notebook(page, edition), encoding="utf-8")
        else:
            text = page.read_text(encoding="utf-8")
            copy.write_text(convert_links(text, page, edition), encoding="utf-8")
    options = {"lockFileURL": "./packages/pyodide-lock.json", "packages": packages}
    settings = {"pyodideUrl": "./../_static/pyodide/pyodide.mjs", "loadPyodideOptions": options}
    title = read_config()["title"]
    write_json(
        source / "jupyter-lite.json",
        {
            "jupyter-lite-schema-version": 0,
            "jupyter-config-data": {"appName": title, "litePluginSettings": {f"{KERNEL}:kernel": settings}},
        },
    )
    write_json(
        source / "jupyter_lite_config.json",
        {
            "LiteBuildConfig": {"apps": ["lab"], "no_sourcemaps": True, "no_unused_shared_packages": True},
            "FederatedExtensionAddon": {"extra_labextensions_path": [str(EXTENSIONS)]},
        },
    )


def convert_notebook(page, edition):
    """Return a notebook that links to its own edition. It has no outputs, so it doesn't look as if it had run."""
    notebook = json.loads(page.read_bytes())
    for cell in notebook["cells"]:
        if cell["cell_type"] == "code":
            cell |= {"execution_count": None, "outputs": []}
        else:
            cell["source"] = convert_links("".join(cell["source"]), page, edition)
    return json.dumps(notebook)


def convert_links(markdown, page, edition):
    markdown = link_to_repository(markdown, page)
    return NOTEBOOK_LINK.sub(rf"\1-{edition}.ipynb", markdown)


def write_lock(folder):
    """Write a lock file that prefers the wheels in `folder` to the CDN, and return their names."""
    lock = read_lock()
    cdn = CDN.format(json.loads((PYODIDE / "package.json").read_text(encoding="utf-8"))["version"])
    for package in lock["packages"].values():
        package["file_name"] = cdn + package["file_name"]
    local = {entry["name"]: entry for entry in map(make_lock_entry, sorted(folder.glob("*.whl")))}
    lock["packages"] |= local
    write_json(folder / "pyodide-lock.json", lock)
    return list(local)


def make_lock_entry(wheel):
    name, number = wheel.name.split("-")[:2]
    with zipfile.ZipFile(wheel) as archive:
        top = {path.partition("/")[0].removesuffix(".py") for path in archive.namelist()}
    return {
        "name": name.replace("_", "-").lower(),
        "version": number,
        "file_name": wheel.name,
        "install_dir": "site",
        "sha256": hashlib.sha256(wheel.read_bytes()).hexdigest(),
        "package_type": "package",
        "imports": sorted(module for module in top if module.isidentifier()),
        "depends": [],  # all of them are loaded with the kernel
        "unvendored_tests": False,
    }


def read_lock():
    return json.loads((PYODIDE / "pyodide-lock.json").read_text(encoding="utf-8"))


def write_json(path, data):
    path.write_text(json.dumps(data, indent=1), encoding="utf-8")
