// Defer layout of offscreen content until the first widget is drawn; see book/_styles/widgets.css.
// Fragment links and restored scroll positions need the full layout immediately.
(() => {
  const { dataset } = document.documentElement;
  const [navigation] = performance.getEntriesByType("navigation");
  if (location.hash || navigation?.type !== "navigate") return;
  const enableLayout = () => delete dataset.starting;
  dataset.starting = "";
  document.addEventListener("first-frame", enableLayout, { once: true });
  addEventListener("load", () => setTimeout(enableLayout, 3000)); // In case the widget fails.
})();

// Mark the first widget's ancestors, and have the page host mount it. An inline script right after
// the widget calls this.
function firstWidget() {
  // The host is missing if, for example, a cached page names a script that has since been replaced.
  if (!window.consensusLab?.page) {
    document.documentElement.dataset.stills = "";
    document.dispatchEvent(new Event("first-frame"));
    return;
  }
  for (
    let element = document.currentScript;
    element && element.tagName !== "ARTICLE";
    element = element.parentElement
  )
    element.classList.add("with-first-widget");
  const widget = document.currentScript.previousElementSibling;
  widget.dispatchEvent(new Event("first-widget", { bubbles: true }));
}
