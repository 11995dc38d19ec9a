/*
 * The second click of a double click doesn't press a control that the first one put there, such as
 * Cancel in place of Check, or a link that a closing dialog has uncovered. Nor does the third of a
 * triple click.
 *
 * A control is known by its label, since a render may reuse its element for another or replace it.
 * Buttons that have the same `name` count as one control, so that a reader can hurry through steps.
 */

const CONTROLS = "button, [role=button], a[href], summary";
/** In pixels. Browsers also take quick taps on neighboring controls for a double click. */
const MAX_DISTANCE = 20;
/** Each of a notebook's widgets has its own copy of this module, so they share a flag on the window. */
const IS_GUARDED = Symbol.for("consensus-lab double clicks");

function describeClick(event: MouseEvent) {
  const target = event.composedPath()[0] as Element;
  const control = target.closest?.(CONTROLS);
  const name =
    control?.getAttribute("name") ?? control?.getAttribute("aria-label") ?? control?.textContent;
  const isInWidget = !!target.closest?.(".cl-stage");
  return { target, name, isInWidget, x: event.clientX, y: event.clientY };
}

/** Apply the rule to every double click that starts in a widget, for as long as the page lasts. */
export function guardDoubleClicks() {
  if (IS_GUARDED in window) return;
  Object.assign(window, { [IS_GUARDED]: true });
  let first: Omit<ReturnType<typeof describeClick>, "target"> | undefined;
  let count = 0; // On Linux, `detail` stays at 3 however long the clicking goes on.

  function onClick(event: MouseEvent) {
    const { target, ...click } = describeClick(event);
    if (event.detail === 0) return; // A key or a script made this click.
    count = event.detail === 1 ? 1 : count + 1;
    if (count === 1) first = click;
    if (count === 1 || count > 3 || !first?.isInWidget) return;
    const isOtherControl = click.name !== undefined && click.name !== first.name;
    const isSamePlace = Math.hypot(click.x - first.x, click.y - first.y) <= MAX_DISTANCE;
    if (!isOtherControl || !isSamePlace) return;
    event.preventDefault();
    event.stopPropagation();
    // A picture acts on a press even if no click follows, unless the press is canceled.
    target.dispatchEvent(new PointerEvent("pointercancel", { bubbles: true }));
  }
  addEventListener("click", onClick, true);
}
