/*
 * Text that a screen reader speaks when it changes, once the reader has used its widget. Widgets
 * mount and move as the page scrolls, and none of that should be spoken.
 */

import { type ReadonlySignal, signal } from "@preact/signals";
import { type ComponentChildren, createContext, h, type HTMLAttributes } from "preact";
import { useContext } from "preact/hooks";
import { Text } from "./text.tsx";

/** A screen reader may press a button or move a slider without any key or pointer. */
const USE_EVENTS = ["pointerdown", "keydown", "click", "input"];
const PASSING_KEYS = ["Tab", "Shift"];

/** Whether the reader has used the widget. `mount` provides it. */
export const UsedContext = createContext<ReadonlySignal<boolean>>(null!);

/** Return a signal that becomes true when the reader first uses something inside an element. */
export function watchUse(element: Element, abortSignal: AbortSignal) {
  const isUsed = signal(false);
  function markUsed(event: Event) {
    if (!PASSING_KEYS.includes((event as KeyboardEvent).key)) isUsed.value = true;
  }
  for (const type of USE_EVENTS)
    element.addEventListener(type, markUsed, { capture: true, signal: abortSignal });
  return isUsed;
}

interface Props extends HTMLAttributes<HTMLDivElement> {
  as?: "div" | "p" | "b" | "span";
  /** Whether to keep quiet for now, as when the text changes too fast to follow. */
  isMuted?: boolean;
}

export function LiveRegion({ as = "div", isMuted, ...attributes }: Props) {
  const isLive = useContext(UsedContext).value && !isMuted;
  const live = { "aria-live": isLive ? "polite" : "off", "aria-atomic": true };
  return h(as as string, { ...live, ...attributes } as HTMLAttributes);
}

/** A sentence that only a screen reader presents. */
export const Announcement = ({ children }: { children: ComponentChildren }) => (
  <LiveRegion as="span" class="vh" role="status">
    <Text>{children}</Text>
  </LiveRegion>
);
