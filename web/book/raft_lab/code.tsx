/* The reader's own code, with the lines that ran in the latest step. */

import { useState } from "preact/hooks";
import { SourcePane } from "#lab/panels/code.tsx";
import type { Run } from "#lab/scene/run.ts";
import { Button, Select } from "#lab/ui/controls.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { LiveRun } from "./live_run.ts";
import type { Stop } from "./types.ts";

const ALL = -1; // in place of a server's ID

/** List the steps in which a server, or any server, ran some of the reader's code. */
function listTracedSteps(run: Run, node: number) {
  const steps: number[] = [];
  for (const [index, step] of run.steps.entries()) {
    if (step.lines && (node === ALL || step.node === node)) steps.push(index + 1);
  }
  return steps;
}

/**
 * `SourcePane` highlights only the lines of a step. But a loop that never ends, or an error at the
 * start, stops a run without leaving a step. So if step `k` doesn't mark the line at which the run
 * stopped, return a run with one made-up step that does. Otherwise, return null.
 *
 * `stop.line` is a line number in the reader's code, and a step's `line` is an index in `run.code`.
 */
function markUntracedLine(run: Run, k: number, stop: Stop | null): Run | null {
  if (!stop?.line || !run.code) return null;
  const row = run.code.findIndex(([number]) => number === stop.line);
  if (row < 0 || run.steps[k - 1]?.line === row) return null;
  return { ...run, steps: [{ ...run.steps[0], lines: [[row]], line: row }] };
}

export function Code({ live }: { live: LiveRun }) {
  const run = live.run.value;
  const k = live.k.value;
  const stop = live.stop.value;
  const [chosen, choose] = useState(ALL);
  const node = chosen < run.nodeCount ? chosen : ALL; // A new run may have fewer servers.
  const steps = listTracedSteps(run, node);
  // The step whose lines are highlighted: the latest of `steps` so far, or 0 if there is none. A
  // run that has stopped shows its last step instead, whichever server took it.
  const shown = stop ? k : (steps.findLast((step) => step <= k) ?? 0);
  // The buttons seek by time, so going back has to skip steps at the same time as the one shown.
  const previous = steps.findLast((step) => run.simulatedTimes[step] < run.simulatedTimes[shown]);
  const next = steps.find((step) => step > k);
  const marked = markUntracedLine(run, k, stop);
  const leadTo = (step?: number) => ({
    disabled: !step,
    onClick: () => live.seek(run.simulatedTimes[step!]),
  });
  return (
    <div class="cl-own-code">
      <div class="cl-bar">
        <Select
          label="Server whose code is shown"
          choices={[ALL, ...run.names.keys()]}
          format={(i) => (i === ALL ? "All servers" : `Server ${run.names[i]}`)}
          value={node}
          onChange={(i) => choose(i)}
        />
        <Button icon="back" label="Previous step" {...leadTo(previous)} />
        <Button icon="fwd" label="Next step" {...leadTo(next)} />
        <p>
          <Text>{!marked && run.steps[shown - 1]?.text}</Text>
        </p>
      </div>
      <SourcePane run={marked ?? run} k={marked ? 1 : shown} label="Your code" />
    </div>
  );
}
