/* Chooses and creates the view of a run. */

import type { Run } from "../scene/run.ts";
import { createCards } from "./cards/cards.ts";
import { createCluster } from "./cluster/cluster.ts";
import { createLogs } from "./logs/logs.ts";
import { NetworkView } from "./network/network.ts";
import { createRing } from "./ring/ring.ts";
import { SpacetimeView } from "./spacetime/spacetime.ts";
import type { Context, View } from "./view.ts";

const MAX_CARDS = 5;
const BOARDS = { cards: createCards, ring: createRing, logs: createLogs, cluster: createCluster };

function chooseBoard({ logs, n, nodes }: Run) {
  if (logs) return "logs";
  return n > MAX_CARDS || (n > 3 && "vote" in nodes[0]) ? "ring" : "cards";
}

/** Create the view that the context asks for, or else the one that suits its run. */
export function createView(context: Context): View {
  const name = context.view ?? chooseBoard(context.run);
  const view =
    name === "spacetime" || name === "ballots"
      ? new SpacetimeView(context)
      : new NetworkView(context, BOARDS[name](context));
  view.el.classList.toggle("detailed", !!context.isDetailed);
  return view;
}
