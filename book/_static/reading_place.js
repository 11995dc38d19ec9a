// Keep the reader's place when the page is laid out again: as widgets mount, when the window's width
// changes, and after a reload. Browsers keep a scroll position in pixels, which leads elsewhere once
// the heights above it have changed.
//
// A place is a point in one of the article's blocks, and the height at which the window shows it.
// Whenever the page changes size, we scroll that point back to that height.
//
// The place also tells which way the reader is scrolling, which hides and shows a phone's header.
(() => {
  const article = document.querySelector("article");
  if (!article) return; // the search page
  const BLOCKS = "section > :not(section, .cell), section > .cell > *";
  const HEADER_HEIGHT = 48; // pixels
  const STORAGE_KEY = `consensus-lab place ${location.pathname}`;

  const listBlocks = (scope) =>
    [...scope.querySelectorAll(BLOCKS)].filter((block) => !block.closest("[data-widget]"));
  const measure = () => ({ width: innerWidth, height: document.body.offsetHeight, scrollY });

  let place = null; // at the top of the page
  let layout = null; // when the place was last found or restored
  // After a reload, a link or a change of width, the layout takes many frames to settle, and the
  // browser scrolls by itself meanwhile. The place is pinned until the reader moves on.
  let isPinned = false;
  let heading = null; // the target of a link, which takes precedence while it is pinned

  /** Return the place at a block's top or, if that has scrolled away, further down in it. */
  function getPlaceIn(block) {
    const { top, height } = block.getBoundingClientRect();
    const y = top >= HEADER_HEIGHT ? top : Math.min(innerHeight / 3, top + height);
    return { block, depth: y - top, y, height, width: innerWidth };
  }

  /** Prefer a block that starts in the window's upper half, and else take the one that covers it. */
  function findPlace() {
    if (!scrollY) return null;
    let covering = null;
    for (const block of listBlocks(article)) {
      const { top, height } = block.getBoundingClientRect();
      if (!height) continue;
      if (top > innerHeight / 2) break;
      if (top >= HEADER_HEIGHT) return getPlaceIn(block);
      covering = block;
    }
    return covering && getPlaceIn(covering);
  }

  function moveTo(newPlace) {
    place = newPlace;
    layout = measure();
    isPinned = false;
    heading = null;
  }

  /** Return how far down the window the place's point is from where it should be. */
  function getDrift() {
    const { top, height } = place.block.getBoundingClientRect();
    if (!height) return 0;
    // A widget may be shorter than it was, until it is mounted.
    if (place.width === innerWidth) return top + Math.min(place.depth, height) - place.y;
    const depth = (place.depth * height) / place.height;
    return top + depth - Math.min(place.y, innerHeight / 2);
  }

  function restore() {
    if (heading) {
      heading.scrollIntoView();
      place = findPlace();
    } else if (place) {
      const drift = getDrift();
      if (Math.abs(drift) >= 1) scrollBy(0, drift);
    }
    layout = measure();
  }

  const setHeaderHidden = (isHidden) =>
    document.documentElement.toggleAttribute("data-header-hidden", isHidden);

  function followScroll() {
    const distance = scrollY - (layout?.scrollY ?? 0);
    // A scroll that leaves the text where it was only makes up for a change of height above it.
    const hasTextMoved = !place || Math.abs(getDrift()) >= 1;
    if (distance && hasTextMoved) setHeaderHidden(distance > 0);
    moveTo(findPlace());
  }

  function handleScroll() {
    const now = measure();
    if (layout && now.width !== layout.width) return; // `handleResize` comes next.
    // A scroll that the change in height can account for is the browser's, and not the reader's.
    const isReflow =
      isPinned && Math.abs(now.scrollY - layout.scrollY) <= Math.abs(now.height - layout.height);
    if (!isReflow) followScroll();
  }

  function handleResize() {
    if (!layout) return; // Nothing has scrolled yet.
    if (innerWidth !== layout.width) isPinned = true;
    // If the page has scrolled in this frame, the browser or a widget has chosen what to show.
    if (isPinned || scrollY === layout.scrollY) restore();
    else followScroll();
  }

  /** Keep what the reader is using where it is, whatever grows or shrinks as a result. */
  function handleInput({ target }) {
    history.scrollRestoration = "auto";
    const block = listBlocks(article).find((block) => block.contains(target));
    moveTo(block && scrollY ? getPlaceIn(block) : findPlace());
  }

  function pinHeading() {
    const target = document.getElementById(location.hash.slice(1));
    if (!article.contains(target)) return;
    heading = target;
    isPinned = true;
    restore();
  }

  /** The header would cover the label of a widget that a link has scrolled to. */
  function handleLinkedWidget() {
    moveTo(findPlace());
    setHeaderHidden(true);
  }

  function handleHashChange() {
    // The Back button also changes the hash, but returns to wherever the reader had scrolled.
    const top = document.getElementById(location.hash.slice(1))?.getBoundingClientRect().top;
    if (top >= 0 && top < innerHeight) pinHeading();
  }

  function save() {
    sessionStorage.removeItem(STORAGE_KEY);
    if (!place) return;
    const { block, ...point } = place;
    const section = block.closest("section");
    const index = listBlocks(section).indexOf(block);
    try {
      sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ ...point, section: section.id, index }));
    } catch {
      // Storage has filled up since color_mode.js tried it.
    }
    // The browser's own position would only fight with ours, provided that ours has been stored.
    if (sessionStorage.getItem(STORAGE_KEY)) history.scrollRestoration = "manual";
  }

  function pinSavedPlace() {
    const saved = JSON.parse(sessionStorage.getItem(STORAGE_KEY));
    const section = document.getElementById(saved?.section);
    const block = section && listBlocks(section)[saved.index];
    if (!block) return;
    place = { ...saved, block };
    isPinned = true;
    restore();
  }

  const [navigation] = performance.getEntriesByType("navigation");
  if (/reload|back_forward/.test(navigation?.type)) pinSavedPlace();
  else pinHeading();

  new ResizeObserver(handleResize).observe(document.body);
  addEventListener("scroll", handleScroll);
  addEventListener("hashchange", handleHashChange);
  document.addEventListener("linked-widget", handleLinkedWidget); // from web/lab/hosts/links.ts
  for (const type of ["pointerdown", "keydown"]) addEventListener(type, handleInput, true);
  addEventListener("pagehide", save);
  document.addEventListener("visibilitychange", save); // A phone may discard a hidden tab.
})();
