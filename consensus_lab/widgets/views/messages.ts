/* The parts of a message that the cards and the ring share: its route, its note and its button. */

import { formatMessage, isStopped, type Outcome, type Run } from "../scene/run.ts";
import type { Message } from "../scene/types.ts";
import type { Size } from "./boxes.ts";
import { curveToPath, getDirection, sliceCurve, type Curve } from "./curves.ts";
import { attrs, g, path, s, translate, updateAttribute, updateAttributes } from "./svg.ts";
import type { Frame } from "./view.ts";

export const NOTE_HEIGHT = 18;

/** Draw the text below a pill that tells what became of the message. */
export const drawNote = (pill: Size) => s("text.pill-note", attrs({ y: pill.height / 2 + 14 }));

/**
 * Create the line that a message follows, which is solid behind it and dotted ahead of it. `ends`
 * has the path data of its arrowhead, and of the bar that replaces it if the receiver doesn't act.
 */
export function createRoute(curve: Curve, ends: { arrow: string; bar: string }) {
  const transform = `${translate(curve[4], curve[5])}rotate(${getDirection(curve, 1)})`;
  const [ahead, behind, end] = [path("ahead"), path("behind"), path("end", "", { transform })];

  /** Show the message at the fraction f of the way. */
  function draw(f: number, outcome: Outcome | null) {
    const hasArrived = outcome && outcome !== "lost";
    updateAttribute(behind, "d", curveToPath(hasArrived ? curve : sliceCurve(curve, 0, f)));
    updateAttribute(ahead, "d", outcome ? "" : curveToPath(sliceCurve(curve, f, 1)));
    updateAttributes(end, {
      d: outcome === "lost" ? "" : isStopped(outcome) ? ends.bar : ends.arrow,
      class: hasArrived ? "end reached" : "end",
    });
  }
  return { el: g(ahead, behind, end), draw };
}

/** Return the attributes of a message that can be selected. */
export const messageButton = ({ names }: Run, m: Message) =>
  attrs({
    role: "button",
    "aria-label": `Message ${formatMessage(m)}, ${names[m.from]} to ${names[m.to]}`,
  });

/** Messages are in the tab order only while paused. */
export const updateMessageButton = (el: Element, m: Message, frame: Frame, isTabStop = true) =>
  updateAttributes(el, {
    "aria-pressed": frame.selected?.msg === m.id,
    tabindex: isTabStop && !frame.isPlaying ? 0 : -1,
  });
