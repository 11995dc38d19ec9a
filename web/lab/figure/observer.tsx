/*
 * "What B sees": replaces each run's picture with the timeline of one node, the observer. If two
 * runs give it the same timeline and state, it can't tell them apart, and must act alike in both.
 */

import type { Run } from "../scene/run.ts";
import type { Chip, Step } from "../scene/types.ts";
import { Chips } from "../ui/chips.tsx";
import { Icon } from "../ui/icons.tsx";
import { LiveRegion } from "../ui/live_region.tsx";
import { Text } from "../ui/text.tsx";
import type { FigureModel } from "./model.ts";
import { getFirstScene } from "./payload.ts";

/** The events that a node notices. */
const VERBS: Record<string, string> = {
  deliver: "receives",
  propose: "wants", // A Paxos node may go on to propose another value.
  timeout: "times out",
  restart: "restarts",
};

const getName = ({ payload }: FigureModel) => getFirstScene(payload).names[payload.observer!];

/** An event, as the node that it happens to sees it. Only a delivery has a sender and a label. */
interface Observation {
  verb: string;
  sender?: string;
  label?: string;
  chips: Chip[];
}

function observe(run: Run, { kind, value, msg }: Step): Observation {
  const verb = VERBS[kind];
  const message = run.messages[msg ?? -1]; // undefined if the step has no message
  if (!message) return { verb, chips: value ? [value] : [] };
  return { verb, sender: run.names[message.from], label: message.label, chips: message.content };
}

/** Return what the observer knows in one pane: its events in order, and its state. */
function getKnowledge({ payload, panes }: FigureModel, side: number) {
  const node = payload.observer!;
  const run = panes[side].session.run.value;
  const k = panes[side].k.value;
  const steps = run.steps.slice(0, k).filter((step) => step.node === node && VERBS[step.kind]);
  const events = steps.map((step) => observe(run, step));
  // A node can't see its own crash, so use the last state in which it was up.
  const last = run.states.findLast((states, j) => j <= k && states[node].state !== "crashed");
  const { state, value, fields } = (last ?? run.states[0])[node];
  const senders = new Set(events.map(({ sender }) => sender));
  return {
    events,
    decision: state === "decided" && value ? [value] : null,
    fields,
    /** The other nodes that it hasn't heard from. */
    silent: run.names.filter((name, other) => other !== node && !senders.has(name)),
  };
}

/** The observer's timeline, which covers the picture of one pane. */
export function Observed({ model, side }: { model: FigureModel; side: number }) {
  const run = model.panes[side].session.run.value;
  const name = getName(model);
  const { events, decision, silent } = getKnowledge(model, side);
  return (
    <>
      <div class="cl-observed" role="group" aria-label={`What ${name} sees`} tabindex={0}>
        <div>
          <p>
            <b>
              <Text>What {name} sees</Text>
            </b>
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

/** Says whether the observer can tell the two runs apart. */
function Likeness({ model }: { model: FigureModel }) {
  // The two runs are in step only at stops, where the position is a whole number. In between, one
  // may be ahead of the other, so a comparison would mean nothing.
  if (!Number.isInteger(model.player.position.value)) return null;
  const [left, right] = [0, 1].map((side) => JSON.stringify(getKnowledge(model, side)));
  return (
    <LiveRegion as="b" class="cl-likeness" role="status" isMuted={model.player.playing.value}>
      <Text>
        {getName(model)} {left === right ? "can’t" : "can"} tell them apart
      </Text>
    </LiveRegion>
  );
}

/** The button that switches the view. The narration switches it too. */
export function ObserverButton({ model }: { model: FigureModel }) {
  const { isObserving } = model;
  return (
    <button
      class="cl-observe"
      aria-label={`What ${getName(model)} sees`}
      aria-pressed={isObserving.value}
      onClick={() => (isObserving.value = !isObserving.value)}
    >
      <Icon name="eye" />
      <Text>
        <span class="cl-optional">What </span>
        {getName(model)}
        <span class="cl-optional"> sees</span>
      </Text>
    </button>
  );
}
