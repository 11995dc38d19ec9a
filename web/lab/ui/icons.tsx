/* Icons for buttons and labels. */

import { useLayoutEffect, useRef } from "preact/hooks";
import type { Slot } from "../scene/types.ts";
import { hasDots, hatchPath, nodeGlyph, SIGNS } from "../views/glyphs.ts";

/** Path data in an 18 x 18 box, which is stroked at the usual width unless it says otherwise. */
const ICONS: Record<string, string | { d: string; strokeWidth?: number; isFilled?: boolean }> = {
  back: "M11 4.5 6.5 9l4.5 4.5",
  fwd: "M7 4.5 11.5 9 7 13.5",
  right: "M6.5 4 11.5 9l-5 5",
  play: { d: "M6 3.6v10.8L14.4 9z", isFilled: true },
  pause: { d: "M6.3 4.4v9.2M11.7 4.4v9.2", strokeWidth: 3 },
  seed: "M14.5 7.2A5.8 5.8 0 1 0 14.8 10M14.8 3.4v3.9h-3.9",
  reset: "M3.5 7.2A5.8 5.8 0 1 1 3.2 10M3.2 3.4v3.9h3.9",
  branch: "M2.5 6h3.2c3.6 0 3.6 6 7.2 6h2.6M6 6h9.5",
  run: "M2.5 9h4M8.5 4.5v9L15.5 9z",
  check: "M3.5 9.5 7.2 13 14.5 5.2",
  dots: { d: "M4 9h.01M9 9h.01M14 9h.01", strokeWidth: 2.4 },
  close: "M4.5 4.5l9 9M13.5 4.5l-9 9",
  undo: "M6.5 4 3.3 7.2l3.2 3.2M3.5 7.2h7a3.8 3.8 0 0 1 0 7.6H7.4",
  link: "M7.6 10.4a3 3 0 0 0 4.2 0l2.6-2.6a3 3 0 0 0-4.2-4.2l-.8.8M10.4 7.6a3 3 0 0 0-4.2 0l-2.6 2.6a3 3 0 0 0 4.2 4.2l.8-.8",
  full: "M3.5 7V3.5H7M11 3.5h3.5V7M14.5 11v3.5H11M7 14.5H3.5V11",
  edit: "M3.5 14.5l.7-3.3 7.9-7.9 2.6 2.6-7.9 7.9zM10.4 5l2.6 2.6",
  save: "M9 3v8M5.6 7.8 9 11.2l3.4-3.4M3.5 14.5h11",
  bulb: "M6.6 12.2c0-1.6-2-2.4-2-5a4.4 4.4 0 0 1 8.8 0c0 2.6-2 3.4-2 5zM7 15h4",
  eye: "M1.8 9Q9-.2 16.2 9Q9 18.2 1.8 9M9 7a2 2 0 1 0 0 4a2 2 0 0 0 0-4",
  stop: { d: "M5 5h8v8H5z", isFilled: true },
  cross: "M5 5 13 13M13 5 5 13",
  question: "M6.4 6.6a2.7 2.7 0 1 1 4 2.3c-1 .6-1.4 1.1-1.4 2M9 13.6v.01",
};

export function Icon({ name }: { name: string }) {
  const icon = ICONS[name];
  const { d, strokeWidth, isFilled } = typeof icon === "string" ? { d: icon } : icon;
  return (
    <svg class="cl-i" viewBox="0 0 18 18" aria-hidden>
      {isFilled ? <path class="f" d={d} /> : <path d={d} stroke-width={strokeWidth} />}
    </svg>
  );
}

/** The symbol of a violated property. */
export const SignIcon = ({ sign }: { sign: string }) => (
  <svg class="cl-i" viewBox="-6 -6 12 12" aria-hidden>
    <path d={SIGNS[sign] ?? SIGNS.bang} />
  </svg>
);

/** A square in a value's color and pattern. */
export const Swatch = ({ slot }: { slot: Slot }) => (
  <svg class="sw" viewBox="0 0 16 16" aria-hidden data-slot={slot}>
    <rect width={16} height={16} />
    <path
      class={hasDots(slot) ? "hatching dots" : "hatching"}
      d={hatchPath(slot, 4, 8, 8)}
      transform="translate(8 8)"
    />
  </svg>
);

/** A node's state or an event, as the space-time diagram draws it. */
export function NodeIcon({ shape, slot, size = 16 }: { shape: string; slot: Slot; size?: number }) {
  const ref = useRef<SVGSVGElement>(null);
  useLayoutEffect(() => ref.current!.replaceChildren(nodeGlyph(shape, slot)), [shape, slot]);
  return <svg ref={ref} width={size} height={size} viewBox="-8 -8 16 16" aria-hidden />;
}
