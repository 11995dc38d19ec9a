/* Captions for the steps that have no narration. */

import { joinWords, splitCamelCase } from "../shared/text.js";

/**
 * Return the caption of step k. The last caption of a fork also says how it turned out.
 *
 * @param {Run} run
 * @param {number} k
 */
export function describeStep(run, k) {
  const caption = run.steps[k - 1]?.caption ?? "The run starts here.";
  return run.fork && k === run.N ? `${caption} ${describeEnding(run)}` : caption;
}

/** @param {Run} run */
function describeEnding({ states, names, violations, N }) {
  /** @type {Map<string, string[]>} */
  const groups = new Map(); // names by status
  states[N].forEach(({ status }, i) =>
    groups.set(status, [...(groups.get(status) ?? []), names[i]]),
  );
  const nodes = [...groups].map(([status, group]) => `${joinWords(group)} ${status}`);
  const failures = violations.map(({ name }) => ` ${splitCamelCase(name)} is violated.`);
  return `Outcome: ${nodes.join("; ")}.${failures.join("")}`;
}
