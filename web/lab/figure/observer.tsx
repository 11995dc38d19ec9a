/* "What B sees": replaces each run's picture with one node's own timeline. */

import { useLayoutEffect } from "preact/hooks";
import { Chips } from "../ui/chips.tsx";
import { Icon } from "../ui/icons.tsx";
import type { FigureModel } from "./model.ts";

/** The events that a node notices. */
const VERBS: Record<string, string> = {
  deliver: "receives",
  propose: "proposes",
  timeout: "times out",
  restart: "restarts",
};

const getName = ({ payload }: FigureModel) =>
  payload.entries[0].seeds[0][0].names[payload.observer!];

/** Return what the observer knows in one pane: its events in order, and its state. */
function getKnowledge({ payload, panes }: FigureModel, side: number) {
  const node = payload.observer!;
  const [run, k] = [panes[side].session.run.value, panes[side].k.value];
  const steps = run.steps.slice(0, k).filter((step) => step.node === node && VERBS[step.kind]);
  const events = steps.map(({ kind, value, msg }) => {
    const m = run.messages[msg ?? -1];
    if (!m) return { verb: VERBS[kind], chips: value ? [value] : [] };
    return { verb: VERBS[kind], sender: run.names[m.from], label: m.label, chips: m.content };
  });
  // A node can't see its own crash.
  const last = run.states.findLast((states, j) => j <= k && states[node].state !== "crashed");
  const { state, value, fields } = (last ?? run.states[0])[node];
  return {
    events,
    decision: state === "decided" && value ? [value] : null,
    fields,
    silent: run.names.filter(
      (name, i) => i !== node && !events.some(({ sender }) => sender === name),
    ),
  };
}

export function Observed({ model, side }: { model: FigureModel; side: number }) {
  const run = model.panes[side].session.run.value;
  const name = getName(model);
  const { events, decision, silent } = getKnowledge(model, side);
  return (
    <>
      <div class="cl-observed" role="group" aria-label={`What ${name} sees`} tabindex={0}>
        <div>
          <p>
            <b>What {name} sees</b>
            <i aria-hidden="true">{name}</i>
          </p>
          <ol>
            {events.map(({ verb, sender, label, chips }) =>
              sender ? (
                <li class="received">
                  <i>{sender}</i>
                  <span class="pill">
                    <b>{label}</b>
                    <Chips run={run} chips={chips} />
                  </span>
                </li>
              ) : (
                <li class="own">
                  {verb}
                  <Chips run={run} chips={chips} />
                </li>
              ),
            )}
            {decision && (
              <li class="own">
                decides
                <Chips run={run} chips={decision} />
              </li>
            )}
          </ol>
          {silent.length > 0 && (
            <p class="unknown">
              <i>?</i>nothing from {silent.join(", ")}
            </p>
          )}
        </div>
      </div>
      {side === 1 && <Likeness model={model} />}
    </>
  );
}

function Likeness({ model }: { model: FigureModel }) {
  if (model.player.position.value % 1) return null; // Between stops, one run may be ahead.
  const [left, right] = [0, 1].map((side) => JSON.stringify(getKnowledge(model, side)));
  return (
    <b class="cl-likeness" role="status">
      {getName(model)} {left === right ? "can’t" : "can"} tell them apart
    </b>
  );
}

/** The button that switches the view. The narration switches it too. */
export function ObserverButton({ model }: { model: FigureModel }) {
  const { isObserving } = model;
  const { around, position } = model.active.value;
  const isRequested = around.value
    .slice(0, position.value % 1 ? 2 : 1)
    .every((stop) => stop.observed);
  useLayoutEffect(() => void (isObserving.value = isRequested), [model, isRequested]);
  return (
    <button
      class="cl-observe"
      aria-label={`What ${getName(model)} sees`}
      aria-pressed={isObserving.value}
      onClick={() => (isObserving.value = !isObserving.value)}
    >
      <Icon name="eye" />
      <span>
        <span>What </span>
        {getName(model)}
        <span> sees</span>
      </span>
    </button>
  );
}
