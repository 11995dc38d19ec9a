/* The text around a state graph: its legend and the description of a point. */

import { useKeptFocus } from "../ui/hooks.ts";
import { Text } from "../ui/text.tsx";
import { getDotKind, Sample } from "./dots.tsx";
import { describeOutlook, describePoint, formatNumber, type Graph } from "./graph.ts";
import type { ModelProps } from "./model.ts";

export const Legend = ({ graph }: { graph: Graph }) => (
  <ul class="legend" aria-label="What the dots mean">
    {graph.kinds.map((kind) => (
      <li>
        <Sample graph={graph} kind={kind} />
        <Text>{kind.label}</Text>
        <b class="num">{formatNumber(kind.count)}</b>
      </li>
    ))}
    {graph.pivots.size > 0 && (
      <li>
        <Sample graph={graph} kind={null} />
        <Text>one step from either outcome</Text>
        <b class="num">{formatNumber(graph.pivots.size)}</b>
      </li>
    )}
  </ul>
);

/** Describe the target, and list the events that can follow the selected point. */
export function Readout({ model }: ModelProps) {
  const { graph } = model;
  const target = model.target.value;
  const element = useKeptFocus();
  const outgoing = graph.edges[model.selected.value];
  return (
    <div ref={element} class="readout" tabIndex={-1}>
      <p class="where">
        <Text>{describePoint(graph, target)}</Text>
      </p>
      <p class="outlook">
        <Sample graph={graph} kind={getDotKind(graph, target)} />
        <Text>{describeOutlook(graph, target)}</Text>
      </p>
      <div class="next">
        <Text>{outgoing.length ? "Next:" : "Nothing more can happen."}</Text>
        {outgoing.map(({ to, label }, i) => (
          <button
            data-to={to}
            aria-current={i === 0 && outgoing.length > 1} // the one that the down arrow follows
            title={graph.kindOf(to).caption}
            onClick={() => model.select(to)}
          >
            <Sample graph={graph} kind={getDotKind(graph, to)} />
            <Text>{label}</Text>
            <Text class="vh">: {graph.kindOf(to).label}</Text>
          </button>
        ))}
      </div>
    </div>
  );
}
