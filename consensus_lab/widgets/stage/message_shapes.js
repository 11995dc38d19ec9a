/* Message shapes at three levels of detail: a labeled pill, a coin, or a dart (an arrowhead). */

import { attrs, circle, g, path, s } from "../shared/dom.js";
import { crossPath, getDotsClass, isStriped, hatchPath, getArrowTip } from "../shared/glyphs.js";
import { isPresent } from "../shared/values.js";

/* Raft's reply names are too long for a pill. */
const SHORT_LABELS = new Map([
  ["AppendEntriesReply", "AppendReply"],
  ["RequestVoteReply", "VoteReply"],
]);

/**
 * Create a cache of templates to clone, one per combination of label and value.
 *
 * @param {Stage} stage
 */
export function createShapes(stage) {
  /** @type {Map<string, { label: Element, dart: Element, halfLength: number }>} */
  const cache = new Map();

  /** @param {StageMessage} m */
  function getShapes(m) {
    const name = SHORT_LABELS.get(m.label) ?? m.label;
    const full = m.slot === 4 ? [name, m.value].filter(isPresent).join(" ") : name;
    const key = `${m.slot} ${m.symbol} ${full}`;
    const cached = cache.get(key);
    if (cached) return cached;
    const striped = isStriped(m.slot);
    const text = stage.ruler.truncate(full, 124, 12, 600);
    const tip = getArrowTip(m.slot);
    const cap = striped ? 15 : 0;
    const w = Math.ceil(stage.ruler.width(text, 12, 600)) + 14 + (cap || 6);
    const x = -w / 2;
    const attributes = { role: "button", "data-slot": m.slot };
    const abbreviation = [...(m.value ?? m.label)].slice(0, 2).join("");
    /** @type {(classes: string, padding: number) => any} */
    const pill = (classes, padding) =>
      s(
        `rect.${classes}.large`,
        attrs({
          x: x - padding,
          y: -11 - padding,
          width: w + 2 * padding,
          height: 22 + 2 * padding,
          rx: 11 + padding,
        }),
      );
    const label = g(
      attrs(attributes),
      pill("back", 1.5),
      circle("back.small", 12),
      g(attrs({ class: "dir" }), path("shaft", "M-14 0H-2"), path("tip", tip)),
      pill("pill", 0),
      striped &&
        path("cap.large", `M${x + 15} -10V10H${x + 11}a10 10 0 0 1 0-20Z`, {
          fill: `url(#${stage.id}h${m.slot})`,
        }),
      s("text.large", attrs({ x: striped ? 5 : 0, y: 4.2 }), text),
      circle("coin.small", 9.5),
      striped
        ? path(`bars.small${getDotsClass(m.slot)}`, hatchPath(m.slot, 3.3, 4.8))
        : s("text.letter.small", attrs({ y: 3.6 }), m.symbol ?? abbreviation),
      path("cross", crossPath(4)),
      pill("halo", 3.5),
      circle("halo.small", 13),
    );
    const dart = path("msg.dart.tip", tip, { ...attributes, transform: "translate(0 0)rotate(0)" });
    const shapes = { label, dart, halfLength: (w - 22) / 2 };
    cache.set(key, shapes);
    return shapes;
  }

  return { get: getShapes, clear: () => cache.clear() };
}
