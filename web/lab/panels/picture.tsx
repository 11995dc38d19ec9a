/*
 * Puts a view on the page: sizes it, draws each frame, and reports what the reader points at.
 *
 * A view manages its own SVG, outside Preact. It marks the glyphs of a node with `data-node` or
 * `data-at`, and those of a message with `data-m`, which is how an event finds its target.
 */

import { useLayoutEffect, useMemo, useRef } from "preact/hooks";
import type { Run } from "../scene/run.ts";
import type { Timing } from "../scene/timing.ts";
import { createRuler, type Ruler } from "../shared/text.ts";
import { classes } from "../shared/values.ts";
import { findFocused, NO_SCROLL, useSize } from "../ui/hooks.ts";
import { useServices } from "../ui/services.ts";
import { Text } from "../ui/text.tsx";
import type { Display, Frame, Target } from "../views/view.ts";
import { createView } from "../views/views.ts";
import { usePanning } from "./panning.ts";
import { usePaper } from "./paper.tsx";

const rulers = new Map<string, Ruler>(); // by font family

/** Return a ruler for an element's font. */
export function getRuler(element: Element) {
  const { fontFamily } = getComputedStyle(element);
  if (!rulers.has(fontFamily)) rulers.set(fontFamily, createRuler(fontFamily));
  return rulers.get(fontFamily)!;
}

/** Return the node or message that an element stands for. */
export function toTarget(element: EventTarget | null): Target | null {
  const glyph = (element as Element | null)?.closest<SVGElement>(
    "[data-node], [data-at], [data-m]",
  );
  if (!glyph) return null;
  const node = glyph.dataset.node ?? glyph.dataset.at;
  // `node` is a string, so node "0" is truthy too.
  return node ? { node: Number(node) } : { msg: Number(glyph.dataset.m) };
}

/** Return the part of a picture that stands for a node or a message. */
export function findGlyph(root: Element | null, { node, msg }: Target) {
  const selector =
    msg === undefined ? `[data-node="${node}"], [data-at="${node}"]` : `[data-m="${msg}"]`;
  return root?.querySelector<SVGElement>(`.cl-picture :is(${selector})`) ?? null;
}

/** Focus a target that was moved or redrawn. A message that has ended passes focus to its receiver. */
function restoreFocus(root: HTMLElement, run: Run, target: Target | null) {
  const receiver = run.messages[target?.msg ?? -1]?.to;
  const glyphs = [target && findGlyph(root, target), findGlyph(root, { node: receiver })];
  const glyph = glyphs.find((candidate) => candidate?.hasAttribute("tabindex"));
  const successor = glyph ?? root.closest<HTMLElement>("[tabindex]");
  successor?.focus(NO_SCROLL);
}

interface Props {
  run: Run;
  timing: Timing;
  frame: Frame;
  display?: Display;
  /** In pixels. */
  maxHeight?: number;
  /** Magnifies the picture. */
  zoom?: number;
  /** Whether acting on a node or a message takes Python, which selecting one then starts. */
  needsPython?: boolean;
  /** Return what a pointer is on. The default is whatever is drawn on top. */
  findTarget?(event: MouseEvent): Target | null;
  /** Called with null for a click on the background. */
  onSelect?(target: Target | null): void;
  onHover?(target: Target | null): void;
  /** Adds the button that switches `frame.showsTimes`. */
  onTimes?(): void;
}

export function Picture(props: Props) {
  const {
    run,
    timing,
    frame,
    display = {},
    maxHeight = Infinity,
    zoom = 1,
    needsPython = true,
    findTarget = (event) => toTarget(event.target),
    onSelect,
    onHover,
    onTimes,
  } = props;
  const { preload } = useServices();
  const { ref, width } = useSize();
  // What was under the pointer when it went down. A click selects this, because during playback
  // the glyph may have moved away or been redrawn by the time of the release.
  const pressed = useRef<Target | null>(null);
  const wasDragged = useRef(false);
  const size = { width: width / zoom, maxHeight: maxHeight / zoom };
  const getContext = () => ({ ...display, ...size, run, timing, ruler: getRuler(ref.current!) });
  const view = useMemo(() => {
    if (!width || maxHeight <= 0) return null;
    const view = createView(getContext());
    view.el.setAttribute("height", `${Number(view.el.getAttribute("height")) * zoom}`);
    return view;
  }, [run, timing, width, maxHeight, zoom, JSON.stringify(display)]);

  const { pan, handleScroll, drag } = usePanning(ref, view, frame.u, zoom);
  usePaper(ref, getContext, frame);
  const range = (view?.panRange ?? 0) * zoom;

  useLayoutEffect(() => {
    const root = ref.current!;
    if (!view) return;
    const focused = findFocused(root);
    if (root.firstChild !== view.el) {
      root.querySelector(":scope > svg")?.remove();
      root.prepend(view.el);
    }
    view.draw({ ...frame, pan });
    if (focused && !findFocused(root)) restoreFocus(root, run, toTarget(focused));
  });

  /** Press a button that moves the window, or else select a target. */
  function activate(event: Event, target: Target | null) {
    const side = (event.target as Element).closest<SVGElement>("[data-pan]")?.dataset.pan;
    if (side) return ref.current!.scrollBy(Number(side) * view!.stride! * zoom, 0);
    if (target && needsPython) preload?.();
    onSelect?.(target);
  }
  function handlePress(event: PointerEvent) {
    const isMainButton = !event.button;
    pressed.current = isMainButton ? findTarget(event) : null;
    wasDragged.current = false;
    const isOnView = range > 0 && view!.el.contains(event.target as Node); // and not the scrollbar
    if (isOnView && isMainButton && event.pointerType === "mouse")
      drag(event, () => (wasDragged.current = true));
  }
  function handleRelease(event: PointerEvent) {
    // The browser sends no click if the element was redrawn while the mouse button was down. So
    // wait until a click would have come. If none has cleared `pressed`, handle this as one.
    if (event.pointerType !== "mouse") return;
    setTimeout(() => {
      if (pressed.current) handleClick(event);
    });
  }
  function handleClick(event: MouseEvent) {
    if (!wasDragged.current) activate(event, pressed.current ?? toTarget(event.target));
    pressed.current = null;
    wasDragged.current = false;
  }
  function handleKey(event: KeyboardEvent) {
    const isOnGlyph = event.target instanceof SVGElement;
    if (!isOnGlyph || (event.key !== "Enter" && event.key !== " ")) return;
    event.preventDefault();
    activate(event, toTarget(event.target));
  }

  return (
    <div
      ref={ref}
      class={classes("cl-picture", range > 0 && "windowed")}
      onScroll={handleScroll}
      onPointerDown={handlePress}
      onPointerUp={handleRelease}
      onPointerCancel={() => (pressed.current = null)}
      onClick={handleClick}
      onKeyDown={handleKey}
      onPointerOver={onHover && ((event) => onHover(toTarget(event.target)))}
      onPointerLeave={onHover && (() => onHover(null))}
    >
      {range > 0 && <div class="cl-pan-range" style={{ width: `calc(100% + ${range}px)` }} />}
      {onTimes && (
        <button
          class="cl-times"
          aria-pressed={!!frame.showsTimes}
          onPointerDown={(event) => event.stopPropagation()}
          onClick={(event) => {
            event.stopPropagation();
            onTimes();
          }}
        >
          <Text>Times</Text>
        </button>
      )}
    </div>
  );
}
