/* A node on the ring, with its value, status label, timer and vote tally. */

import type { Chips, NodeState, Timer } from "../../scene/types.ts";
import { clamp, classes, isPresent } from "../../shared/values.ts";
import { square, type Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { drawChips, measureChips } from "../chips.ts";
import { crossPath } from "../glyphs.ts";
import { drawDial, findFirstTimer, nodeButton, updateDial, updateNodeButton } from "../nodes.ts";
import { attrs, circle, g, move, path, s, setText, translate, updateAttributes } from "../svg.ts";
import type { Context, Frame } from "../view.ts";
import { LABEL_GAP, type Ring } from "./layout.ts";

const OUTWARD_LEAN = 30; // pixels; keeps labels clear of the messages between neighbors
const DIAL_RADIUS = 7.5;
const LINE_HEIGHT = 20;
/** The lines of a node's label. The name is there only if it doesn't fit inside the node. */
const LINES = { name: 0, status: 1, tally: 2 };

export class RingNode {
  readonly el: SVGElement;
  /** The boxes of the node and its current labels. */
  obstacles: Box[] = [];
  readonly #context: Context;
  readonly #ring: Ring;
  readonly #node: number;
  readonly #dial = drawDial(DIAL_RADIUS);
  readonly #status = s("text.st.node-status");
  readonly #tally = g();
  readonly #cacheLabels = createCache();
  #timer?: Timer;
  #tallyWidth = 0;

  constructor(context: Context, ring: Ring, node: number) {
    this.#context = context;
    this.#ring = ring;
    this.#node = node;
    const { r } = ring;
    const { x, y } = ring.nodes[node];
    this.el = g(
      nodeButton(node),
      attrs({ transform: translate(x, y) }),
      circle("hit", r + 14),
      circle("sel", r + 10),
      circle("outer", r + 4.5),
      circle("body", r),
      g(
        attrs({ transform: translate(-r * 0.8, r * 0.8) }),
        circle("timer0", DIAL_RADIUS),
        this.#dial,
      ),
      g(
        attrs({ transform: translate(r * 0.74, -r * 0.74) }),
        circle("xb", 9),
        path("x", crossPath(4.5)),
      ),
      this.#status,
      this.#drawName(),
      this.#tally,
    );
  }

  /** `unread` is the number of messages that wait for the node to restart. */
  draw(frame: Frame, state: NodeState, isInFocus: boolean, unread: number) {
    this.#cacheLabels([state, isInFocus, unread], () => this.#show(state, isInFocus, unread));
    updateDial(this.#dial, this.#context.run, this.#timer, frame.u);
    updateNodeButton(this.el, this.#node, frame);
  }

  #show(state: NodeState, isInFocus: boolean, unread: number) {
    const [{ run, ruler }, ring] = [this.#context, this.#ring];
    const name = run.names[this.#node];
    const timer = (this.#timer = findFirstTimer(state));
    const tally = drawTally(this.#context, ring, state);
    this.#tallyWidth = tally.width;
    const tallyBox = this.#getLineBox("tally", tally.width);
    this.#moveTo(tally.el, tallyBox.x - tally.width / 2, tallyBox.y - LINE_HEIGHT / 2);
    this.#tally.replaceChildren(tally.el);
    this.#tally.setAttribute("class", classes("tally", !isInFocus && "recedes"));

    const isWaiting = state.state === "voted" && state.tally && timer;
    const status = state.status + (unread ? `, ${unread} unread` : isWaiting ? ", timer on" : "");
    const isTooLong = !unread && ruler.width(status, 13, 650) > ring.labelWidth;
    const wording = isTooLong ? state.status : status === name ? "" : status; // a name like "leader"
    const weight = isInFocus ? 650 : 400;
    const text = ruler.truncate(wording, ring.labelWidth, 13, weight);
    setText(this.#status, text);
    this.#placeText(this.#status, "status", ruler.width(text, 13, weight));

    const votes = state.tally ? `. ${state.tally.filter(isPresent).length} votes received` : "";
    updateAttributes(this.el, {
      class: classes("node", timer && "armed", timer?.[2] === null && "anytime"),
      "data-state": state.state,
      "data-slot": run.slot(state.value),
      "data-role": state.status.split(",")[0],
      "data-focused": isInFocus,
      "aria-label": `${name}: ${status}${votes}`,
    });
    this.obstacles = [
      square(ring.nodes[this.#node], 2 * ring.r + 4),
      this.#getLineBox("status", ruler.width(text, 13, 650)),
      tallyBox,
    ];
  }

  #drawName() {
    const { run, ruler } = this.#context;
    const size = this.#ring.fontSizes[this.#node];
    const name = ruler.truncate(run.names[this.#node], this.#ring.labelWidth, 14, 650);
    if (size) return s("text.name", attrs({ "font-size": size, y: size === 18 ? 6.3 : 4.4 }), name);
    const label = s("text.st.long", name);
    this.#placeText(label, "name", ruler.width(name, 14, 650));
    return label;
  }

  /** Return the box of one line of the label, kept in view. */
  #getLineBox(line: keyof typeof LINES, width: number): Box {
    const [{ run }, ring] = [this.#context, this.#ring];
    const { x, y, isUpper, side } = ring.nodes[this.#node];
    const first = ring.fontSizes[this.#node] ? LINES.status : LINES.name;
    // A name outside the node never moves, so it always leaves room for a tally.
    const hasTally = first === LINES.name ? run.states[run.N][this.#node].tally : this.#tallyWidth;
    const height = LINE_HEIGHT * ((hasTally ? LINES.tally : LINES.status) - first + 1);
    const top = side ? -height / 2 : isUpper ? -ring.r - LABEL_GAP - height : ring.r + LABEL_GAP;
    const lean = hasTally && run.n < 8 ? (OUTWARD_LEAN * (x - ring.cx)) / (ring.rx || 1) : 0;
    const center = x + (side ? side * (ring.r + 14 + width / 2) : lean);
    return {
      x: clamp(center, width / 2 + 4, ring.width - width / 2 - 4),
      y: y + top + 10 + LINE_HEIGHT * (LINES[line] - first) + (line === "tally" ? 1 : -1),
      width,
      height: 18,
    };
  }

  #placeText(text: Element, line: keyof typeof LINES, width: number) {
    const { x, y } = this.#getLineBox(line, width);
    this.#moveTo(text, x, y + 4.5);
  }

  /** Move a part of the node to a point of the picture. */
  #moveTo(part: Element, x: number, y: number) {
    const origin = this.#ring.nodes[this.#node];
    move(part, x - origin.x, y - origin.y);
  }
}

/** Write how many votes a node has, as "counts 2 red", "has 2 red", "2 red" or "2r": the first that fits. */
function drawTally({ run, ruler }: Context, { chord }: Ring, { tally = [], state }: NodeState) {
  const counts = run.values.flatMap(([value, slot]) => {
    const count = tally.filter((vote) => vote === value).length;
    if (!count || state === "crashed") return [];
    return [{ chip: [`${count}`, value], brief: count + [...value][0], value, slot }];
  });
  const chips = counts.map(({ chip }) => chip);
  const words = counts.length ? ["counts", "has"] : [];
  const wordings: Chips[] = [...words.map((word) => [{ word }, ...chips]), chips];
  const space = chord * (run.n > 5 ? 0.8 : 0.9);
  const wording = wordings.find((candidate) => measureChips(ruler, candidate) <= space);
  const values = counts.map(({ value, brief, slot }): [string, number] => [
    wording ? value : brief,
    slot,
  ]);
  return drawChips({ ruler, run: { values } }, wording ?? counts.map(({ brief }) => brief));
}
