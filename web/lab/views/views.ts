/*
 * Chooses and creates the view of a run.
 *
 * There are two kinds. The space-time diagram has a time axis. The network view shows one moment,
 * with messages moving between nodes that a "board" arranges: as cards, on a ring, or as logs.
 */

import type { Scene } from "../scene/types.ts";
import { createCards } from "./cards/cards.ts";
import { createCluster } from "./cluster/cluster.ts";
import { createLogs } from "./logs/logs.ts";
import { NetworkView } from "./network/network.ts";
import { createRing } from "./ring/ring.ts";
import { SpacetimeView } from "./spacetime/spacetime.ts";
import { isDiagram, type Context, type Display, type View } from "./view.ts";

const MAX_CARDS = 5;
const MAX_VOTERS_AS_CARDS = 3;
const BOARDS = { cards: createCards, ring: createRing, logs: createLogs, cluster: createCluster };

/** Return the name of the view that suits a run. */
export function chooseBoard(run: Pick<Scene, "logs" | "nodes">) {
  if (run.logs) return "logs";
  // Python gives a node the key `vote`, even before it votes, only if the protocol counts votes.
  const countsVotes = "vote" in run.nodes[0];
  const nodeCount = run.nodes.length;
  if (nodeCount > MAX_CARDS || (countsVotes && nodeCount > MAX_VOTERS_AS_CARDS)) return "ring";
  return "cards";
}

/** Return the view for a widget whose author has named none, or undefined to leave it to each run. */
export function chooseView(scenes: Scene[]): Display["view"] {
  const suits = (scene: Scene) => scene.prefersDiagram && chooseBoard(scene) === "cards";
  return scenes.every(suits) ? "spacetime" : undefined;
}

/** Create the view that the context asks for, or else the one that suits its run. */
export function createView(context: Context): View {
  const board = (context.view ?? chooseBoard(context.run)) as keyof typeof BOARDS;
  const view = isDiagram(context)
    ? new SpacetimeView(context)
    : new NetworkView(context, BOARDS[board](context));
  view.el.classList.toggle("detailed", !!context.isDetailed);
  return view;
}
