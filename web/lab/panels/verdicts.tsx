/* The status of a run's properties, and the values that can still be decided. */

import type { Run } from "../scene/run.ts";
import type { PropertyStatus } from "../scene/types.ts";
import { splitCamelCase } from "../shared/text.ts";
import { classes, isPresent } from "../shared/values.ts";
import { Icon, SignIcon, Swatch } from "../ui/icons.tsx";
import { Text } from "../ui/text.tsx";

/**
 * Return what is known about a property after step k, in the words of its chip. `violated` and
 * `met` are step numbers. An eventual property, such as Termination, is open until it is met. Any
 * other property holds only "so far" before the last step. Callers compare these exact strings.
 */
export function getStatus(
  { violated, eventual, met }: PropertyStatus,
  k: number,
  { stepCount }: Run,
) {
  if (isPresent(violated) && k >= violated) return "violated";
  if (eventual) {
    const isMet = isPresent(met) && k >= met;
    return isMet ? "holds" : "still open";
  }
  return k === stepCount ? "holds" : "holds so far";
}

export function PropertyChip({ property, status }: { property: PropertyStatus; status: string }) {
  const isOpen = status === "still open";
  return (
    <span class={classes("cl-chip", isOpen && "open", status === "violated" && "violated")}>
      {status === "violated" ? (
        <SignIcon sign={property.sign} />
      ) : (
        <Icon name={isOpen ? "dots" : "check"} />
      )}
      <b>
        <Text>{splitCamelCase(property.name)}</Text>
      </b>
      <Text>{status}</Text>
    </span>
  );
}

/** Say how a run can still end after step k, if that is known. */
export function Outcomes({ run, k }: { run: Run; k: number }) {
  // The valency is the values that can still be decided. It is empty if the run is stuck.
  const possible = run.valency[k];
  if (!possible) return null;
  return <span class="cl-valency">{describeOutcomes(run, possible, listDecided(run, k))}</span>;
}

function listDecided(run: Run, k: number) {
  const decided = new Set<string>();
  for (const { state, value } of run.states[k]) {
    if (state === "decided" && value !== null) decided.add(value);
  }
  return [...decided];
}

/** Return the parts of a sentence about the values that are decided, and those that still can be. */
function describeOutcomes(run: Run, possible: string[], decided: string[]) {
  if (decided.length > 1) return [<Text>Ends in</Text>, renderValues(run, decided, "and")];
  if (!possible.length) return [<Text>Can still end in</Text>, <Stuck />];
  if (!decided.length) {
    const only = possible.length === 1 && <Text>only</Text>;
    return [<Text>Can still end in</Text>, only, renderValues(run, possible, "or")];
  }
  const others = possible.filter((value) => !decided.includes(value));
  const ending = others.length > 0 && [<Text>and possibly</Text>, renderValues(run, others, "or")];
  return [<Text>Ends in</Text>, renderValues(run, decided, "and"), ending];
}

function renderValues(run: Run, values: string[], conjunction: string) {
  return values.map((value, i) => (
    <>
      {i > 0 && i === values.length - 1 && <Text>{conjunction}</Text>}
      <span>
        <Swatch slot={run.slot(value)} />
        <b>{value}</b>
      </span>
    </>
  ));
}

const Stuck = () => (
  <span>
    <SignIcon sign="none" />
    <b>
      <Text>nothing: stuck</Text>
    </b>
  </span>
);
