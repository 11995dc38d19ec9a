// What the frame of the page needs is fetched when the widgets in the window are drawn; or soon after all else.
(() => {
  let sources = SOURCES;
  const fetchAll = () => {
    for (const src of sources) document.head.append(Object.assign(document.createElement("script"), { src, async: false }));
    sources = [];
  };
  addEventListener("load", () => setTimeout(fetchAll, 3000));
  document.addEventListener("window-drawn", fetchAll, { once: true });
})();
