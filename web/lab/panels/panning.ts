/*
 * Lets the reader move the window of a picture that is wider than its room.
 *
 * The picture holds still in an element that scrolls, so a finger, a wheel and a scrollbar all work,
 * and it draws the part that has been scrolled to. Once its time changes, it follows that again.
 */

import { useEffect, useRef, useState } from "preact/hooks";
import type { ElementRef } from "../ui/hooks.ts";
import type { View } from "../views/view.ts";

const MIN_DRAG = 5; // pixels; a shorter one is a click

export function usePanning(ref: ElementRef, view: View | null, u: number, zoom: number) {
  const [moved, setMoved] = useState<{ view: View | null; u: number; pan: number }>();
  const lastScroll = useRef(0);
  // Scrolling forces a layout, so it waits until the frame has been painted.
  useEffect(() => {
    const element = ref.current;
    if (!element || !view?.panRange) return;
    element.scrollLeft = view.follow!(u) * zoom;
    lastScroll.current = element.scrollLeft;
    setMoved(undefined);
  }, [view, u]);

  function handleScroll({ currentTarget }: Event) {
    const { scrollLeft } = currentTarget as Element;
    if (scrollLeft === lastScroll.current) return;
    lastScroll.current = scrollLeft;
    setMoved({ view, u, pan: Math.min(scrollLeft / zoom, view!.panRange!) });
  }
  /** Follow the mouse from a press until its release, once `onDrag` has been told that it is no click. */
  function drag(press: PointerEvent, onDrag: () => void) {
    const element = ref.current!;
    const { scrollLeft } = element;
    const scale = element.offsetWidth / element.getBoundingClientRect().width; // if projected
    element.onpointermove = ({ clientX, pointerId, buttons }) => {
      const distance = press.clientX - clientX;
      if (!buttons) element.onpointermove = null;
      else if (element.hasPointerCapture(pointerId) || Math.abs(distance) >= MIN_DRAG) {
        element.setPointerCapture(pointerId);
        element.scrollLeft = scrollLeft + distance * scale;
        onDrag();
      }
    };
  }
  return { pan: moved?.view === view && moved.u === u ? moved.pan : undefined, handleScroll, drag };
}
