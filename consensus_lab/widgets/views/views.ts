/* Chooses and creates the view of a run. */

import { CardsView } from "./cards/cards.ts";
import { RingView } from "./ring/ring.ts";
import { SpacetimeView } from "./spacetime/spacetime.ts";
import type { Context, View } from "./view.ts";

const MAX_CARDS = 5;

const VIEWS: Record<NonNullable<Context["view"]>, new (context: Context) => View> = {
  cards: CardsView,
  ring: RingView,
  spacetime: SpacetimeView,
};

/** Create the view that the context asks for, or the ring if there are too many nodes for cards. */
export function createView(context: Context): View {
  const { run, view: name = "cards", isDetailed = false } = context;
  const View = VIEWS[name === "cards" && run.n > MAX_CARDS ? "ring" : name];
  const view = new View(context);
  view.el.classList.toggle("detailed", isDetailed);
  return view;
}
