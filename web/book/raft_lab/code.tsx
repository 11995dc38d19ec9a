/* The reader's own code, with the lines that ran in the latest step. */

import { useState } from "preact/hooks";
import { SourcePane } from "#lab/panels/code.tsx";
import { Button, Select } from "#lab/ui/controls.tsx";
import type { LiveRun } from "./live_run.ts";

const ALL = -1;

export function Code({ live }: { live: LiveRun }) {
  const [run, k] = [live.run.value, live.k.value];
  const [chosen, choose] = useState(ALL);
  const node = chosen < run.nodeCount ? chosen : ALL;
  const steps = run.steps.flatMap((step, i) =>
    step.lines && (node === ALL || step.node === node) ? [i + 1] : [],
  );
  // A run that has stopped shows its last step, whichever server took it.
  const shown = live.stop.value ? k : (steps.findLast((step) => step <= k) ?? 0);
  const previous = steps.findLast((step) => run.simulatedTimes[step] < run.simulatedTimes[shown]);
  const next = steps.find((step) => step > k);
  // No step leads to a loop that never ends, or to an error at the start.
  const row = run.code?.findIndex(([number]) => number && number === live.stop.value?.line) ?? -1;
  const isUntraced = row >= 0 && run.steps[k - 1]?.line !== row;
  const marked = { ...run, steps: [{ ...run.steps[0], lines: [[row] as [number]], line: row }] };
  const getProps = (step?: number) => ({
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
        <Button icon="back" label="Previous step" {...getProps(previous)} />
        <Button icon="fwd" label="Next step" {...getProps(next)} />
        <p>{!isUntraced && run.steps[shown - 1]?.text}</p>
      </div>
      <SourcePane run={isUntraced ? marked : run} k={isUntraced ? 1 : shown} label="Your code" />
    </div>
  );
}
