/* Chooses and creates the view of a run. */

import type { Run } from "../scene/run.ts";
import { CardsView } from "./cards/cards.ts";
import { RingView } from "./ring/ring.ts";
import { SpacetimeView } from "./spacetime/spacetime.ts";
import type { Context, Settings, View } from "./view.ts";

const MAX_CARDS = 5;

const VIEWS: Record<NonNullable<Settings["view"]>, new (context: Context) => View> = {
  cards: CardsView,
  ring: RingView,
  spacetime: SpacetimeView,
};

/** Create the view that the settings ask for, or the ring if there are too many nodes for cards. */
export function createView(run: Run, settings: Settings): View {
  const { view: name = "cards", isDetailed = false } = settings;
  const View = VIEWS[name === "cards" && run.n > MAX_CARDS ? "ring" : name];
  const view = new View({ ...settings, run });
  view.el.classList.toggle("detailed", isDetailed);
  return view;
}
