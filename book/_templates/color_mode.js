// Set the color mode before the first paint. If storage is blocked or full, hide its errors so that
// the theme's scripts keep working.
(() => {
  const page = document.documentElement.dataset;

  // A failed write must not be read back, or the editor would report the reader's code as saved.
  // Only the color mode outlives one, because the page itself holds it.
  function hideErrors(storage) {
    function call(method, ...args) {
      try {
        return storage[method](...args);
      } catch {
        return null;
      }
    }
    return {
      getItem: (key) => (key === "mode" && page.mode) || call("getItem", key),
      setItem: (key, value) => call("setItem", key, value),
      removeItem: (key) => call("removeItem", key),
    };
  }
  for (const name of ["localStorage", "sessionStorage"]) {
    let storage;
    try {
      storage = window[name];
      storage.setItem("consensus-lab probe", "");
      storage.removeItem("consensus-lab probe");
    } catch {
      Object.defineProperty(window, name, { value: hideErrors(storage), configurable: true });
    }
  }

  const mode = localStorage.getItem("mode");
  page.mode = mode === "light" || mode === "dark" ? mode : "auto";
  const dark =
    page.mode === "auto" ? matchMedia("(prefers-color-scheme: dark)").matches : mode === "dark";
  page.theme = dark ? "dark" : "light";

  // Always print in light mode.
  let screenTheme = page.theme;
  addEventListener("beforeprint", () => {
    screenTheme = page.theme;
    page.theme = "light";
  });
  addEventListener("afterprint", () => {
    page.theme = screenTheme;
  });
})();
