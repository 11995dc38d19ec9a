/* The status of a run's properties, and the values that can still be decided. */

import type { Run } from "../scene/run.ts";
import type { Property } from "../scene/types.ts";
import { splitCamelCase } from "../shared/text.ts";
import { classes, isPresent } from "../shared/values.ts";
import { Icon, SignIcon, Swatch } from "../ui/icons.tsx";

export function getStatus({ violated, eventual, met }: Property, k: number, { N }: Run) {
  if (isPresent(violated) && k >= violated) return "violated";
  if (eventual) return isPresent(met) && k >= met ? "holds" : "still open";
  return k === N ? "holds" : "holds so far";
}

export function PropertyChip({ property, status }: { property: Property; status: string }) {
  const isOpen = status === "still open";
  return (
    <span class={classes("cl-chip", isOpen && "open", status === "violated" && "violated")}>
      {status === "violated" ? (
        <SignIcon sign={property.sign} />
      ) : (
        <Icon name={isOpen ? "dots" : "check"} />
      )}
      <b>{splitCamelCase(property.name)}</b>
      <span>{status}</span>
    </span>
  );
}

/** Say how a run can still end after step k, if that is known. */
export function Outcomes({ run, k }: { run: Run; k: number }) {
  const values = run.valency[k];
  if (!values) return null;
  const deciders = run.states[k].filter(
    ({ state, value }) => state === "decided" && value !== null,
  );
  const decided = [...new Set(deciders.map(({ value }) => value!))];
  const rest = values.filter((value) => !decided.includes(value));
  const list = (values: string[], conjunction: string) =>
    values.map((value, i) => (
      <>
        {i > 0 && i === values.length - 1 && <span>{conjunction}</span>}
        <span>
          <Swatch slot={run.slot(value)} />
          <b>{value}</b>
        </span>
      </>
    ));

  function describe(values: string[]) {
    if (decided.length > 1) return ["Ends in", list(decided, "and")];
    if (!values.length)
      return [
        "Can still end in",
        <span>
          <SignIcon sign="none" />
          <b>nothing: stuck</b>
        </span>,
      ];
    if (!decided.length)
      return ["Can still end in", values.length < 2 && <span>only</span>, list(values, "or")];
    const others = rest.length > 0 && [<span>and possibly</span>, list(rest, "or")];
    return ["Ends in", list(decided, "and"), others];
  }
  return <span class="cl-valency">{describe(values)}</span>;
}
