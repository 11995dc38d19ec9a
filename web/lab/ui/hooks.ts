/* Preact hooks that any widget may use, for sizes, events and the keyboard focus. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { unpack } from "../shared/compression.ts";

export type ElementRef = { readonly current: HTMLElement | null };

/** Options for `focus`. */
export const NO_SCROLL = { preventScroll: true };
/** Attributes that turn off JupyterLab's shortcuts inside an element. */
export const SUPPRESS_SHORTCUTS = { "data-lm-suppress-shortcuts": true };

/** Return the focused element if it is inside `container`, which may be in a shadow root. */
export function findFocused(container: Element | null) {
  const focused = (container?.getRootNode() as Document | undefined)?.activeElement;
  if (!focused || !container?.contains(focused)) return null;
  return focused as HTMLElement;
}

/** Return a ref to the latest value, for callbacks that outlive a render. */
export function useLatest<T>(value: T) {
  const ref = useRef(value);
  ref.current = value;
  return ref;
}

/**
 * Return a ref and its element's size in pixels, which is zero until just before the first paint.
 */
export function useSize<E extends HTMLElement = HTMLDivElement>() {
  const ref = useRef<E>(null);
  const [width, setWidth] = useState(0);
  const [height, setHeight] = useState(0);
  useLayoutEffect(() => {
    const element = ref.current!;
    function measure() {
      if (!element.offsetWidth) return; // hidden or detached
      setWidth(element.clientWidth);
      setHeight(element.offsetHeight);
    }
    measure();
    // Rendering may resize the element, which an observer's own callback must not do.
    // Paper gets the screen's layout, scaled to fit.
    const observer = new ResizeObserver(
      () => matchMedia("print").matches || requestAnimationFrame(measure),
    );
    observer.observe(element);
    return () => observer.disconnect();
  }, []);
  return { ref, width, height };
}

/** Return a function that defers an action, such as moving the focus, until the DOM is updated. */
export function useAfterRender() {
  const [pending, setPending] = useState<{ action(): void }>();
  useLayoutEffect(() => {
    pending?.action();
  }, [pending]);
  return (action: () => void) => setPending({ action });
}

/** Return decompressed JSON, or null until it is ready. */
export function useUnpacked<T>(packed: string | null) {
  const [result, setResult] = useState<{ packed: string; value: T } | null>(null);
  useLayoutEffect(() => {
    if (packed) unpack<T>(packed).then((value) => setResult({ packed, value }));
  }, [packed]);
  return result?.packed === packed ? result.value : null;
}

/** Listen to an event for as long as the component is mounted. */
export function useEvent<E extends Event>(
  target: EventTarget,
  type: string,
  listener: (event: E) => void,
  capture = false,
) {
  const latest = useLatest(listener);
  useLayoutEffect(() => {
    const handle = (event: Event) => latest.current(event as E);
    target.addEventListener(type, handle, capture);
    return () => target.removeEventListener(type, handle, capture);
  }, [target, type]);
}

/**
 * Return a ref for an element. If a render removes the focused control from it, focus the one that
 * took its place, or else the nearest focusable ancestor, so that a keyboard user keeps their place.
 */
export function useKeptFocus<E extends HTMLElement = HTMLDivElement>() {
  const ref = useRef<E>(null);
  const listControls = (): HTMLElement[] => [...(ref.current?.querySelectorAll("button") ?? [])];
  // This runs during the render, before the DOM changes, and the effect runs after it has.
  const focused = findFocused(ref.current);
  const index = focused ? listControls().indexOf(focused) : -1;
  useLayoutEffect(() => {
    if (!focused || focused.isConnected) return;
    const controls = index < 0 ? [] : listControls();
    const next = controls[index] ?? controls.at(-1) ?? ref.current?.closest("[tabindex]");
    next?.focus(NO_SCROLL);
  });
  return ref;
}
