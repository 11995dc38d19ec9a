/* The one popup. It is in the browser's top layer, where nothing can clip or cover it. */

import {
  autoUpdate,
  computePosition,
  type Coords,
  flip,
  limitShift,
  offset,
  shift,
} from "@floating-ui/dom";
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { classes } from "../shared/values.ts";
import { findFocused, NO_SCROLL, useEvent, useLatest } from "./hooks.ts";
import { findWidget, isVSCode } from "./notebooks.ts";

const MARGIN = 8; // pixels from the anchor and from the edges of the window

const SIDES = ["right", "right-start", "left", "bottom", "top"] as const; // in order of preference

/** Keep a popup inside the window or, in VS Code, inside its widget, since cells would cover it. */
function createMiddleware(popup: Element) {
  const limits = { padding: MARGIN, boundary: isVSCode() ? findWidget(popup) : undefined };
  return [
    offset(MARGIN),
    flip({ ...limits, fallbackPlacements: ["left", "bottom", "top"], crossAxis: false }),
    shift({ ...limits, crossAxis: true, limiter: limitShift() }),
  ];
}

/** Return whether a popup would cover any of an element, if it were at a point of the window. */
function wouldCover(popup: HTMLElement, { x, y }: Coords, element?: Element | null) {
  if (!element) return false;
  const { left, right, top, bottom } = element.getBoundingClientRect();
  return x < right && x + popup.offsetWidth > left && y < bottom && y + popup.offsetHeight > top;
}

interface Props {
  /** Return the element to appear beside. It is a function because pictures replace their parts. */
  anchor(): Element | null | undefined;
  /** Return an element to leave uncovered, if any side of the anchor allows that. */
  avoid?(): Element | null | undefined;
  label: string;
  class?: string;
  /** Called on Escape, and on a press outside the popup. */
  onClose(): void;
  children: ComponentChildren;
}

/** A panel beside an element. It takes the focus, and gives it back when it closes. */
export function Popup(props: Props) {
  const ref = useRef<HTMLDivElement>(null);
  const latest = useLatest(props);

  useLayoutEffect(() => {
    const popup = ref.current!;
    const parent = popup.parentElement!;
    let box = parent.getBoundingClientRect();
    const reference = {
      contextElement: parent,
      getBoundingClientRect() {
        // If the anchor is gone, the popup stays where it was.
        box = latest.current.anchor()?.getBoundingClientRect() ?? box;
        return box;
      },
    };
    const middleware = createMiddleware(popup);
    async function place() {
      const positions = await Promise.all(
        SIDES.map((placement) =>
          computePosition(reference, popup, { strategy: "fixed", placement, middleware }),
        ),
      );
      const avoided = latest.current.avoid?.();
      const { x, y } = positions.find((at) => !wouldCover(popup, at, avoided)) ?? positions[0];
      Object.assign(popup.style, { left: `${x}px`, top: `${y}px` });
    }
    popup.showPopover?.(); // Safari 16 has no top layer for popups.
    popup.focus(NO_SCROLL);
    const stopPlacing = autoUpdate(reference, popup, place);
    return () => {
      stopPlacing();
      if (!findFocused(popup)) return;
      const opener = (latest.current.anchor() ?? parent).closest("button, select, [tabindex]");
      (opener as HTMLElement | null)?.focus(NO_SCROLL);
    };
  }, []);

  function closeOnEscape(event: KeyboardEvent) {
    if (event.key !== "Escape") return;
    event.preventDefault(); // Leave an enclosing dialog open.
    props.onClose();
  }
  function closeIfOutside(event: Event) {
    if (!event.composedPath().includes(ref.current!)) props.onClose();
  }
  useEvent(window, "keydown", closeOnEscape, true);
  useEvent(window, "pointerdown", closeIfOutside, true);

  return (
    <div
      ref={ref}
      class={classes("cl-popup", props.class)}
      popover="manual"
      role="group"
      aria-label={props.label}
      tabindex={-1}
    >
      {props.children}
    </div>
  );
}
