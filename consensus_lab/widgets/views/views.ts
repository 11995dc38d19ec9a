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
  return { el: view.el, draw: (frame) => keepFocus(view.el, run, () => view.draw(frame)) };
}

/** If an update moves or replaces the focused message, focus it again, or its receiver if it's gone. */
function keepFocus(el: Element, run: Run, update: () => void) {
  const root = el.getRootNode() as Partial<DocumentOrShadowRoot>;
  const focused = root.activeElement;
  const id = focused && el.contains(focused) && focused.getAttribute("data-m");
  update();
  if (!id || root.activeElement === focused) return;
  const successor =
    el.querySelector<SVGElement>(`[data-m="${id}"][tabindex]`) ??
    el.querySelector<SVGElement>(`[data-node="${run.messages[Number(id)].to}"]`);
  successor?.focus({ preventScroll: true });
}
