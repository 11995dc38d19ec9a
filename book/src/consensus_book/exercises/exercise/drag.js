/*
 * Drag and drop for puzzle lines: vertical to reorder, horizontal to indent. Touch drags must
 * start on the grip so that the page can still scroll.
 */

const DRAG_THRESHOLD_PX = 5; // Shorter movements count as taps.
const INDENT_PX = 20; // Matches --step in puzzle.css.

/**
 * @param {HTMLElement} root
 * @param {{
 *   program: HTMLElement,
 *   pieceAt: (target: Element) => number | null,
 *   depthOf: (piece: number) => number,
 *   pickUp: (piece: number) => void,
 *   moveTo: (piece: number, index: number, depth: number) => void,
 *   dropOutside: (piece: number) => void,
 * }} puzzle
 */
export function createDrag(root, { program, pieceAt, depthOf, pickUp, moveTo, dropOutside }) {
  /** @type {{ piece: number, x: number, y: number, depth: number, isActive: boolean, isInside: boolean, lastPosition: string } | null} */
  let drag = null;

  /** @param {PointerEvent} event */
  function onPointerDown(event) {
    const target = /** @type {Element} */ (event.target);
    const piece = pieceAt(target);
    if (piece === null || event.button !== 0) return;
    if (event.pointerType === "touch" && !target.closest(".cl-grip")) return;
    const { clientX: x, clientY: y } = event;
    drag = {
      piece,
      x,
      y,
      depth: depthOf(piece),
      isActive: false,
      isInside: false,
      lastPosition: "",
    };
  }
  /** @param {PointerEvent} event */
  function onPointerMove({ clientX, clientY, pointerId }) {
    if (!drag) return;
    if (!drag.isActive) {
      if (Math.hypot(clientX - drag.x, clientY - drag.y) < DRAG_THRESHOLD_PX) return;
      drag.isActive = true;
      root.setPointerCapture(pointerId); // Capture on the root, because the line is reparented.
      root.classList.add("dragging");
      pickUp(drag.piece);
    }
    const bounds = program.getBoundingClientRect();
    drag.isInside = clientY < bounds.bottom + INDENT_PX;
    if (!drag.isInside) return;
    const { piece, x, depth } = drag;
    const others = [...program.querySelectorAll(".cl-piece")].filter(
      (row) => pieceAt(row) !== piece,
    );
    const index = others.filter((row) => {
      const { top, height } = row.getBoundingClientRect();
      return top + height / 2 < clientY;
    }).length;
    const newDepth = depth + Math.round((clientX - x) / INDENT_PX);
    if (drag.lastPosition !== (drag.lastPosition = `${index} ${newDepth}`))
      moveTo(piece, index, newDepth);
  }
  function onPointerUp() {
    if (drag?.isActive) {
      root.classList.remove("dragging");
      if (!drag.isInside) dropOutside(drag.piece);
      // Suppress the click that follows a drag.
      const stop = (/** @type {Event} */ event) => event.stopPropagation();
      root.addEventListener("click", stop, { capture: true, once: true });
      setTimeout(() => root.removeEventListener("click", stop, { capture: true }));
    }
    drag = null;
  }
  root.addEventListener("pointerdown", onPointerDown);
  root.addEventListener("pointermove", onPointerMove);
  window.addEventListener("pointerup", onPointerUp);
  window.addEventListener("pointercancel", onPointerUp);
  return {
    destroy() {
      window.removeEventListener("pointerup", onPointerUp);
      window.removeEventListener("pointercancel", onPointerUp);
    },
  };
}
