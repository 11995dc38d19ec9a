"""A minimal page for testing one widget, with requests handled by the test process."""

import json
import shutil

import consensus_book.widgets  # noqa: F401  adds the book's bundles
from consensus_lab.widgets.base import find_bundles, read_styles
from consensus_lab.widgets.requests.dispatch import handle_request

LIBRARY_KINDS = ["figure", "stage", "state_graph", "experiment"]
PYTHON = "async message => JSON.parse(await window.python(JSON.stringify(message)))"
PAGE = """<!doctype html><html lang="en"><meta charset="utf-8"><title>Widget harness</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><link rel="icon" href="data:,">
<style>body { margin: 0; font: 16px sans-serif } main { max-width: 860px; margin: auto; padding: 0 16px }
@media (prefers-color-scheme: dark) { body { background: #14181e; color: #ced6dd } }</style>
<link rel="stylesheet" href="widgets.css">
<main><h1>Widget harness</h1><h2>Here</h2><div id="here"><p>Static fallback</p></div></main>
<script src="library.js"></script><script src="book.js"></script><script src="page.js"></script>
<script type="module">
  const { createLinks, createLoader, loadFonts } = consensusLab.page;
  const main = document.querySelector("main"), before = main.innerHTML;
  const mounted = new Map(), payloads = new WeakMap(); // by element
  const load = createLoader(name => `${name}.js`), links = createLinks(async place => payloads.get(place));
  const followLink = () => links.follow(async place => mounted.get(place));
  addEventListener("hashchange", followLink);

  window.clear = () => {
    for (const item of mounted.values()) item.destroy();
    main.innerHTML = before;
    main.removeAttribute("style");
    scrollTo(0, 0);
  };
  window.show = async ({ kind, payload, request }) => {
    await loadFonts();
    clear();
    if (kind === "figure") main.style.maxWidth = "960px"; // as in a chapter, in a window of 1,280 pixels
    const { mount } = consensusLab[%(library_kinds)s.includes(kind) ? "library" : "book"];
    const answer = eval(`(${request})`);
    window.requests = [];
    const ask = answer && ((message, more) => (requests.push(message), answer(message, more?.signal)));
    window.mountAnother = (place, payload) => {
      place.dataset.widget = kind;
      payloads.set(place, payload);
      const item = mount(place, kind, payload, { request: ask, load, address: links.getAddress(place) });
      const { destroy } = item;
      item.destroy = () => { if (mounted.delete(place)) destroy.call(item); };
      mounted.set(place, item);
      return item;
    };
    window.widget = window[kind] = mountAnother(document.querySelector("#here"), payload);
    await followLink();
    await new Promise(done => requestAnimationFrame(() => setTimeout(done)));
  };
  window.reset = () => {
    clear();
    localStorage.clear();
    sessionStorage.clear();
    for (const name of Object.keys(window)) if (!known.has(name)) delete window[name];
  };
  const known = new Set([...Object.keys(window), "axe"]);
  if (window.name) show(JSON.parse(window.name)); // remount after a reload
  else window.ready = true;
</script></html>"""


DEFAULT_MEDIA = {"color_scheme": "light", "reduced_motion": "no-preference", "forced_colors": "none"}
READ_MEDIA = """() => ({
    color_scheme: matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light",
    reduced_motion: matchMedia("(prefers-reduced-motion)").matches ? "reduce" : "no-preference",
    forced_colors: matchMedia("(forced-colors: active)").matches ? "active" : "none",
})"""


def write_page(folder):
    """Write the harness as ``page.html``, along with the bundles."""
    for path in find_bundles().values():
        shutil.copy(path, folder)
    (folder / "widgets.css").write_text(read_styles("book"), encoding="utf-8")
    (folder / "page.html").write_text(PAGE % {"library_kinds": json.dumps(LIBRARY_KINDS)}, encoding="utf-8")


class WidgetHarness:
    """A reusable page for mounting widgets. Reusing a page is about five times faster than opening one."""

    def __init__(self, page, url):
        self.page, self.url, self.handler = page, url, handle_request
        page.expose_function("python", lambda text: json.dumps(self.handler(json.loads(text))))
        page.goto(self.url)
        page.wait_for_function("window.ready")

    def show(self, kind, payload, request=PYTHON, fragment=""):
        args = {"kind": kind, "payload": payload, "request": request}
        self.page.evaluate(
            """([args, address]) => {
                history.replaceState(null, "", address);
                window.name = args;
                return show(JSON.parse(args));
            }""",
            [json.dumps(args), self.url + fragment],  # JSON text is much faster than Playwright's serializer
        )
        return self.page

    def emulate(self, width=1280, height=900, **options):
        """Set the viewport size and media preferences."""
        self.page.set_viewport_size({"width": width, "height": height})
        if self.page.evaluate(READ_MEDIA) != DEFAULT_MEDIA | options:  # each call costs a frame
            self.page.emulate_media(**DEFAULT_MEDIA | options)

    def reset(self):
        """Unmount all widgets and clear stored state."""
        self.handler = handle_request
        self.page.mouse.move(0, 0)
        self.page.evaluate("reset()")


def open_widget(page, widget, url, request=PYTHON, payload=None):
    """Mount a widget on a dedicated page. Pass ``request="null"`` to disable Python."""
    WidgetHarness(page, url).show(widget.kind, payload or widget.payload, request)
