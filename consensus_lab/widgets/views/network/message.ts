/* A message, which moves from its pose in one keyframe to that in the next. */

import { formatMessage, getOutcome, isStopped, type Outcome } from "../../scene/run.ts";
import type { Message } from "../../scene/types.ts";
import { clamp, classes } from "../../shared/values.ts";
import { coveredArea, type Box } from "../boxes.ts";
import { drawPill } from "../chips.ts";
import { curveToPath, getDirection, mix, pointAt, sliceCurve, type Curve } from "../curves.ts";
import { crossPath } from "../glyphs.ts";
import { attrs, circle, g, move, path, s, setText, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import type { Board } from "./board.ts";
import type { Pose } from "./keyframes.ts";

const HANDOVER = 0.25; // the part of a step after which old pills are gone and new ones appear
const MAX_COVERED_SHARE = 0.15; // of a moving pill; with more, it passes as a bare arrow
const TIPS = { arrow: "M-8 -5.5L0 0L-8 5.5", bar: "M0 -11V11", cross: crossPath(5) };

/** A fraction `t` of the way from step k to the next. Without a pose `to`, the message leaves. */
interface Transition {
  k: number;
  t: number;
  from: Pose;
  to?: Pose;
}

export type MessageShape = ReturnType<typeof createMessage>;

export function createMessage(context: Context, board: Board, m: Message) {
  const { run } = context;
  const link = `${run.names[m.from]} to ${run.names[m.to]}`;
  const content = context.fixed ? [...m.content, { word: `→ ${run.names[m.to]}` }] : m.content;
  const pill = drawPill(context, { ...m, content }, board.maxPillWidth);
  const curve = board.getRoute(m.from, m.to);
  const note = s("text.pill-note", attrs({ y: pill.height / 2 + 13 }));
  const route = createRoute(curve, m);
  const el = g(
    attrs({ role: "button", "aria-label": `Message ${formatMessage(m)}, ${link}`, "data-m": m.id }),
    s("g.as-pill", pill.el, note),
    s(
      "g.as-arrow",
      circle("hit", 13),
      m.symbol && circle("coin", 9),
      m.symbol && s("text", attrs({ y: 4.5, "data-symbol": m.symbol }), m.symbol),
    ),
  );

  /** Draw the message, and add its pill to the obstacles. */
  function draw(frame: Frame, { k, t, from, to: next }: Transition, obstacles: Box[]) {
    // A message that the next step delivers out of focus travels on to its receiver.
    const isDue = m.end === k + 1 && m.fate === "deliver";
    const to = next ?? (isDue ? { ...from, f: 1, shift: context.fixed && from.shift } : from);
    const look = t > HANDOVER ? to : from;
    const eased = look.isInFocus ? t * t * (3 - 2 * t) : t;
    const f = mix(from.f, to.f, eased);
    const point = pointAt(curve, f);

    const { width, height } = pill;
    const [a, b] = [from.shift ?? to.shift, to.shift ?? from.shift];
    const box = { ...point, width, height };
    if (a && b) [box.x, box.y] = [point.x + mix(a.x, b.x, eased), point.y + mix(a.y, b.y, eased)];
    box.x = clamp(box.x, width / 2 + 2, board.width - width / 2 - 2);
    const isSqueezed = t > 0 && coveredArea(box, obstacles) > MAX_COVERED_SHARE * width * height;
    const isPill = !!look.shift && !isSqueezed;
    if (isPill) obstacles.push(box);
    move(el, (isPill ? box : point).x, (isPill ? box : point).y);

    const outcome = getOutcome(run, m, k);
    const style = classes(
      look.isInFocus && "focus",
      !isPill && "bare",
      isStopped(outcome) && "stopped",
      m.id === frame.hovered?.msg && "hovered",
    );
    const opacity = !next && !isDue ? Math.max(0, 1 - t / HANDOVER).toFixed(2) : 1;
    updateAttributes(route.el, { class: `route ${style}`, opacity });
    updateAttributes(el, {
      class: `msg ${style}`,
      opacity,
      "aria-pressed": frame.selected?.msg === m.id,
      tabindex: frame.isPlaying ? -1 : 0,
    });
    setText(note, t < 0.05 || to.note === from.note ? from.note : "");
    route.draw(f, outcome, look.isInFocus || isPill);
  }

  return { el, route: route.el, curve, pill, draw };
}

/** Create a message's arrow: solid where it has been, and dotted where it is going. */
function createRoute(curve: Curve, m: Message) {
  const [track, ahead, behind, end] = ["track", "ahead", "behind", "end"].map((name) => path(name));

  /** Show the message at the fraction f of the way. Unless `isWhole`, the rest of the way is faint. */
  function draw(f: number, outcome: Outcome | null, isWhole: boolean) {
    const reach = outcome === "lost" ? Math.min(f + 0.25, 0.9) : outcome ? 1 : f;
    const tip = isWhole && !outcome ? 1 : reach;
    const { x, y } = pointAt(curve, tip);
    const start = isWhole ? 0 : Math.max(0, reach - 0.2);
    updateAttributes(track, { d: isWhole ? "" : curveToPath(curve) });
    updateAttributes(behind, { d: curveToPath(sliceCurve(curve, start, reach)) });
    updateAttributes(ahead, { d: tip > reach ? curveToPath(sliceCurve(curve, reach, tip)) : "" });
    updateAttributes(end, {
      d: outcome === "lost" ? TIPS.cross : isStopped(outcome) ? TIPS.bar : TIPS.arrow,
      transform: `${translate(x, y)}rotate(${getDirection(curve, tip)})`,
    });
  }
  return { el: g(attrs({ "data-slot": m.slot }), track, ahead, behind, end), draw };
}
