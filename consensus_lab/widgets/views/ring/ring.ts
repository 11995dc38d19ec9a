/* The ring view: nodes on an ellipse, and messages that travel between them in real time. */

import { findCuts } from "../../scene/network.ts";
import { classes } from "../../shared/values.ts";
import type { Box } from "../boxes.ts";
import { createCache } from "../cache.ts";
import { attrs, g, s } from "../svg.ts";
import type { Context, Frame, View } from "../view.ts";
import { listTravelers, trackMessages, type Traveler } from "./flights.ts";
import { layOutRing, type Ring } from "./layout.ts";
import { getEmphasis, selectFlights, type Emphasis } from "./narration.ts";
import { RingNode } from "./node.ts";
import { drawConflict, drawCut, drawTimeout } from "./signs.ts";
import { Traffic } from "./traffic.ts";

export class RingView implements View {
  readonly el: SVGSVGElement;
  readonly #context: Context;
  readonly #ring: Ring;
  readonly #nodes: RingNode[];
  readonly #traffic: Traffic;
  readonly #layers = { cuts: g(), conflicts: s("g.conflict"), timeouts: s("g.card-event.timeout") };
  readonly #cacheTravelers = createCache<Traveler[]>();
  readonly #cacheSigns = createCache<Box[]>();
  readonly #cacheCuts = createCache();

  constructor(context: Context) {
    const ring = (this.#ring = layOutRing(context));
    this.#context = context;
    this.#nodes = ring.nodes.map((_, node) => new RingNode(context, ring, node));
    this.#traffic = new Traffic(context, ring);
    this.el = s(
      "svg.cl-ring",
      attrs({ viewBox: `0 0 ${ring.width} ${ring.height}`, height: ring.height }),
      attrs({ role: "group", "aria-label": "Nodes and messages in flight" }),
      this.#layers.cuts,
      this.#traffic.routes,
      this.#layers.conflicts,
      this.#traffic.el,
      g(
        attrs({ class: classes("nodes", ring.isCrowded && "crowded") }),
        this.#nodes.map(({ el }) => el),
      ),
      this.#layers.timeouts,
    );
  }

  draw(frame: Frame) {
    const { run } = this.#context;
    const k = run.stepAt(frame.u);
    const cuts = frame.cuts ?? findCuts(run, k);
    this.#cacheCuts([`${cuts}`], () =>
      this.#layers.cuts.replaceChildren(...cuts.map((link) => drawCut(this.#ring, link))),
    );

    const emphasis = getEmphasis(this.#context, frame, k);
    const travelers = this.#cacheTravelers([k], () => listTravelers(run, k));
    const { flights, unread } = trackMessages(run, travelers, frame.u);
    for (const [i, node] of this.#nodes.entries())
      node.draw(frame, run.states[k][i], emphasis.nodes.includes(i), unread[i]);
    const obstacles = this.#cacheSigns([k, emphasis.since, `${emphasis.nodes}`, `${unread}`], () =>
      this.#showSigns(k, emphasis),
    );
    this.#traffic.draw(frame, selectFlights(run, frame, k, flights), emphasis.messages, obstacles);
  }

  /** Show the conflicts and timeouts of step k, and return everything that pills should avoid. */
  #showSigns(k: number, { nodes, since }: Emphasis) {
    const { run, ruler } = this.#context;
    const labels = this.#nodes.flatMap(({ obstacles }) => obstacles);
    const conflicts = run.conflicts
      .filter(({ violated }) => violated <= k)
      .map((property, j, all) =>
        drawConflict(this.#ring, property, j - (all.length - 1) / 2, labels),
      );
    const timeouts = run.steps
      .slice(since, k)
      .filter(({ kind, node }) => kind === "timeout" && nodes.includes(node))
      .map(({ node }) => drawTimeout(this.#ring, node, ruler));
    this.#layers.conflicts.replaceChildren(...conflicts.map(({ el }) => el));
    this.#layers.timeouts.replaceChildren(...timeouts.map(({ el }) => el));
    return [...labels, ...[...conflicts, ...timeouts].flatMap(({ box }) => box ?? [])];
  }
}
