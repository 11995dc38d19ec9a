/*
 * Mounts widgets as they approach the viewport. A long chapter has dozens, and mounting them all
 * at once would block a phone for half a minute. Mounting changes a widget's height, so
 * book/_static/reading_place.js keeps the text where it was.
 */

const MAX_PAINT_WAIT_MS = 200;
const MOUNT_MARGIN = "100% 0px 200%"; // above and below the viewport

export const waitForFrame = () => new Promise(requestAnimationFrame);

/** Wait for the next paint. The timeout covers background tabs, which don't paint. */
export const waitForPaint = () =>
  new Promise((resolve) => {
    requestAnimationFrame(() => setTimeout(resolve));
    setTimeout(resolve, MAX_PAINT_WAIT_MS);
  });

/** Return a widget's notebook cell, which has a size even if the widget is collapsed. */
const getCell = (element: HTMLElement) => element.closest(".cell") ?? element;

function getDistanceToViewport(cell: Element) {
  const { top, bottom } = cell.getBoundingClientRect();
  return Math.max(top - innerHeight, -bottom, 0);
}

/** Mount the widgets in the viewport, then resolve and keep mounting those that come near it. */
export async function mountLazily(
  elements: HTMLElement[],
  mount: (element: HTMLElement) => Promise<unknown>,
) {
  const unmounted = new Set(elements.map(getCell));
  const nearby = new Set<Element>();
  let isMounting = false;

  async function mountNearby() {
    if (isMounting) return;
    isMounting = true;
    while (nearby.size) {
      const [cell] = [...nearby].sort(
        (a, b) => getDistanceToViewport(a) - getDistanceToViewport(b),
      );
      nearby.delete(cell);
      unmounted.delete(cell);
      for (const element of elements.filter((element) => getCell(element) === cell)) {
        await mount(element);
        await waitForPaint(); // one widget per frame
      }
    }
    isMounting = false;
  }
  async function onIntersect(entries: IntersectionObserverEntry[]) {
    for (const { target, isIntersecting } of entries) {
      if (isIntersecting && unmounted.has(target)) nearby.add(target);
      else nearby.delete(target);
    }
    await mountNearby();
  }

  for (const cell of unmounted) {
    const isInView = cell.clientHeight > 0 && getDistanceToViewport(cell) === 0;
    if (isInView) nearby.add(cell);
  }
  await mountNearby();
  const observer = new IntersectionObserver(onIntersect, { rootMargin: MOUNT_MARGIN });
  for (const element of elements) observer.observe(getCell(element));
}
