"""Add the widgets' scripts, styles and Python runtime to the built book.

A widget's output is a ``<div data-widget="NAME" data-needs="OTHER ...">`` that holds its payload, a picture and a
transcript. A page loads the modules of its first widget in the head, so that the widget is drawn while the rest of the
page is still loading (see ``first_frame.js``). Other modules are deferred or loaded on demand.

Requests that the recording can't answer go to Pyodide. It is served with the book, along with a wheel of both
packages. ``tools/build.py`` adds a memory snapshot that shortens startup; Pyodide also starts without it.
"""

import hashlib
import json
import re
import runpy
import shutil
import tempfile
from pathlib import Path

from sphinx.errors import ExtensionError

import consensus_book.widgets  # noqa: F401  adds the book's bundles
from consensus_lab.widgets.base import find_bundles, read_bundle, stylesheet_names

ROOT = Path(__file__).resolve().parent.parent.parent
PYODIDE = ROOT / "node_modules" / "pyodide"
FIRST_FRAME_SCRIPT = (Path(__file__).parent / "first_frame.js").read_text(encoding="utf-8")

write_wheel = runpy.run_path(str(ROOT / "tools" / "pyodide_wheel.py"))["write_wheel"]


def find_modules():
    """Return the source of each bundle that a page can load, by name."""
    files = (path for path in find_bundles().values() if path.suffix == ".js")
    return {path.stem: read_bundle(path.name) for path in files if path.stem not in ("kernel", "mount")}


def write_assets(app):
    # Write to a static directory, so that Sphinx adds each file's digest to its URL.
    folder = Path(tempfile.mkdtemp(prefix="consensus-lab-"))
    app.connect("build-finished", lambda *_: shutil.rmtree(folder, ignore_errors=True))
    app.config.html_static_path.append(str(folder))
    app.config.widget_assets = str(folder)

    if not (find_bundles() and PYODIDE.exists()):
        raise ExtensionError(f"the widgets have not been built; run `pip install .` in {ROOT}")
    sources = find_modules() | app.config.widget_sources
    digests = {name: hashlib.sha256(source.encode()).hexdigest()[:8] for name, source in sources.items()}
    app.config.widget_modules = {}
    for name, source in sources.items():
        script = f"(window.consensusLab ??= {{}}).{name} = {json.dumps(source)};\n"
        url = f"module-{name}-{digests[name]}.js"
        (folder / url).write_text(script, encoding="utf-8")
        app.config.widget_modules[name] = url
    wheel = write_wheel(folder, bundles=False)
    shutil.copytree(PYODIDE, folder / "pyodide", ignore=shutil.ignore_patterns("*.html", "*.map", "*.ts"))
    python = {"pyodide": "pyodide/", "wheel": wheel, "memory": Path(wheel).with_suffix(".memory").name}
    settings = python | {"modules": digests}
    script = read_bundle("mount.js")
    script = script.replace("SETTINGS", json.dumps(settings))
    (folder / "mount.js").write_text(script, encoding="utf-8")
    for path in find_bundles().values():
        if path.suffix == ".css":
            shutil.copy(path, folder)


def add_to_page(app, pagename, templatename, context, doctree):
    modules = re.findall(r'<div [^>]*data-widget="(\w+)"(?: data-needs="([\w ]+)")?', context.get("body", ""))
    if modules:
        first, *others = ((widget, *needs.split()) for widget, needs in modules)
        first = ("shared", *first)
        script = write_combined(app, [*(app.config.widget_modules[name] for name in first), "mount.js"])
        prioritize_first_widget(context, context["pathto"](f"_static/{script}", resource=True))
        modules = sorted({*first, *(name for names in others for name in names)})
        for name in modules:
            if name not in first:
                app.add_js_file(app.config.widget_modules[name], loading_method="defer")
        app.add_css_file(write_combined(app, [f"{name}.css" for name in stylesheet_names(*modules)]))


def write_combined(app, names):
    """Concatenate assets to save render-blocking requests, and return the new file's name."""
    content = b"".join(Path(app.config.widget_assets, name).read_bytes() for name in names)
    path = Path(app.outdir, "_static", f"widgets-{hashlib.sha256(content).hexdigest()[:8]}{Path(names[0]).suffix}")
    path.parent.mkdir(exist_ok=True)
    path.write_bytes(content)
    return path.name


def prioritize_first_widget(context, script):
    """Load `script` in the page's head, and notify it as soon as the first widget is parsed."""
    body, count = re.subn(
        r"data-widget=.*?</details></div>",
        lambda widget: f"{widget[0]}<script>firstWidget()</script>",
        context["body"],
        count=1,
        flags=re.DOTALL,
    )
    if not count:
        raise ExtensionError("a recorded widget no longer ends with its transcript")
    tags = f'<script>\n{FIRST_FRAME_SCRIPT}</script>\n<script src="{script}"></script>\n'
    context |= {"body": body, "metatags": context.get("metatags", "") + tags}


def setup(app):
    app.add_config_value("widget_sources", {}, "", dict)  # The source of other extensions' modules, by name.
    app.add_config_value("widget_modules", None, "", dict)  # Script file by module name.
    app.add_config_value("widget_assets", None, "", str)  # The folder that `write_assets` fills.
    app.connect("builder-inited", write_assets)
    app.connect("html-page-context", add_to_page)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
