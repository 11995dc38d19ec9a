"""A minimal page for testing one widget, with requests handled by the test process."""

import json

from consensus_lab.widgets.base import BUNDLE_FOLDERS, find_bundles, read_bundle, stylesheet_names
from consensus_lab.widgets.dispatch import handle_request

LOADER = (BUNDLE_FOLDERS[0].parent / "hosts" / "loader.js").read_text(encoding="utf-8").replace("export ", "")
PYTHON = "async message => JSON.parse(await window.python(JSON.stringify(message)))"
PAGE = """<!doctype html><html lang="en"><meta charset="utf-8"><title>Widget harness</title>
<meta name="viewport" content="width=device-width, initial-scale=1"><link rel="icon" href="data:,">
<style>body { margin: 0; font: 16px sans-serif } main { max-width: 860px; margin: auto; padding: 0 16px }
@media (prefers-color-scheme: dark) { body { background: #14181e; color: #ced6dd } }</style><style id="sheet"></style>
<main><h1>Widget harness</h1><h2>Here</h2><div id="here"><p>Static fallback</p></div></main>
<script type="module">
  %(loader)s
  const texts = %(modules)s, load = createLoader(async name => texts[name]);
  const main = document.querySelector("main"), before = main.innerHTML, mounted = new Set();
  const style = document.querySelector("#sheet");
  document.querySelector("script").remove(); // keep module sources out of text searches

  window.clear = () => {
    for (const item of mounted) item.destroy();
    main.innerHTML = before;
    main.removeAttribute("style");
    scrollTo(0, 0);
  };
  window.show = async ({ kind, sheet, payload, request }) => {
    clear();
    if (style.textContent !== sheet) style.textContent = sheet;
    const { mount } = await load(kind), answer = eval(`(${request})`), place = document.querySelector("#here");
    place.dataset.widget = kind;
    window.requests = [];
    const ask = answer && ((message, more) => (requests.push(message), answer(message, more?.signal)));
    window.mountAnother = (place, payload) => {
      const item = mount(place, payload, { request: ask, load }), { destroy } = item;
      item.destroy = () => { if (mounted.delete(item)) destroy.call(item); };
      mounted.add(item);
      return item;
    };
    window.widget = window[kind] = mountAnother(place, payload);
    await widget.ready;
    await new Promise(done => requestAnimationFrame(() => setTimeout(done)));
  };
  // Wait until a lazy module has loaded and the code awaiting it has run.
  window.waitForModule = name => load(name).then(() => new Promise(resolve => setTimeout(resolve)));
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


def render_page():
    """Return the harness page with all bundles inlined."""
    modules = json.dumps(
        {name.removesuffix(".js"): read_bundle(name) for name in find_bundles() if name.endswith(".js")}
    )
    return PAGE % {"loader": LOADER, "modules": modules.replace("<", "\\u003c")}


class WidgetHarness:
    """A reusable page for mounting widgets. Reusing a page is about five times faster than opening one."""

    def __init__(self, page, url):
        self.page, self.url, self.handler = page, url, handle_request
        page.expose_function("python", lambda text: json.dumps(self.handler(json.loads(text))))
        page.goto(self.url)
        page.wait_for_function("window.ready")

    def show(self, kind, payload, needs=(), request=PYTHON, fragment=""):
        sheet = "".join(read_bundle(f"{name}.css") for name in stylesheet_names(kind, *needs))
        args = {"kind": kind, "sheet": sheet, "payload": payload, "request": request}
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
    WidgetHarness(page, url).show(widget.kind, payload or widget.payload, widget.needs, request)
