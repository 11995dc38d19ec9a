/* The text around a state graph: its heading, its legend and the description of a point. */

import { pluralize } from "../shared/text.ts";
import { useKeptFocus } from "../ui/hooks.ts";
import { getDotKind, Sample } from "./dots.tsx";
import type { Marks } from "./drawing.tsx";
import { describeOutlook, describePoint, formatNumber, type Graph } from "./graph.ts";

export function Heading({ graph }: { graph: Graph }) {
  const total = graph.kinds.reduce((sum, { count }) => sum + count, 0);
  return (
    <header class="cl-head">
      <span class="cl-title">{graph.title}</span>
      <span class="cl-meta num">{pluralize(total, "configuration")}</span>
    </header>
  );
}

export const Legend = ({ graph }: { graph: Graph }) => (
  <ul class="legend" aria-label="What the dots mean">
    {(graph.pivots.size ? [...graph.kinds, null] : graph.kinds).map((kind) => (
      <li>
        <Sample graph={graph} kind={kind} />
        {kind?.label ?? "one step from either outcome"}
        <b class="num">{formatNumber(kind?.count ?? graph.pivots.size)}</b>
      </li>
    ))}
  </ul>
);

/** Describe the target, and list the events that can follow the selected point. */
export function Readout(props: { graph: Graph; marks: Marks; onFollow(to: number): void }) {
  const { graph, marks, onFollow } = props;
  const element = useKeptFocus();
  const outgoing = graph.edges[marks.selected];
  return (
    <div ref={element} class="readout" tabIndex={-1}>
      <p class="where">{describePoint(graph, marks.target)}</p>
      <p class="outlook">
        <Sample graph={graph} kind={getDotKind(graph, marks.target)} />
        {describeOutlook(graph, marks.target)}
      </p>
      <div class="next">
        {outgoing.length ? "Next:" : "Nothing more can happen."}
        {outgoing.map(({ to, label }, i) => (
          <button
            data-to={to}
            aria-current={i === 0 && outgoing.length > 1} // the one that the down arrow follows
            title={graph.kindOf(to).caption}
            onClick={() => onFollow(to)}
          >
            <Sample graph={graph} kind={getDotKind(graph, to)} />
            {label}
            <span class="vh">: {graph.kindOf(to).label}</span>
          </button>
        ))}
      </div>
    </div>
  );
}
