/* The drawing of a state graph, as a control for the pointer and the keyboard. */

import { useMemo, useRef } from "preact/hooks";
import { SUPPRESS_SHORTCUTS, useSize } from "../ui/hooks.ts";
import { Drawing, Highlights } from "./drawing.tsx";
import type { Graph } from "./graph.ts";
import { computeLayout, type Layout } from "./layout.ts";
import type { ModelProps } from "./model.ts";

const HIT_RADIUS = 26; // pixels
const HELP =
  "Down follows an event, up goes back, left and right move within a layer, and Enter shows the run.";

export function Plot({ model, onClick }: ModelProps & { onClick(point: number): void }) {
  const { graph, selected, hovered } = model;
  const isCollapsed = model.isCollapsed.value;
  const { ref: element, width } = useSize();
  const svg = useRef<SVGSVGElement>(null);
  const layout = useMemo(
    () => (width > 0 ? computeLayout(graph, width, isCollapsed) : null),
    [width, isCollapsed],
  );
  const drawing = useMemo(() => layout && <Drawing graph={graph} layout={layout} />, [layout]);

  /** Return the dot nearest to the pointer, or null if none is in range. */
  function findNearest({ clientX, clientY }: MouseEvent) {
    if (!layout) return null;
    const box = svg.current!.getBoundingClientRect();
    const scale = box.width / width; // The page may be zoomed.
    return findNearestPoint(layout, (clientX - box.left) / scale, (clientY - box.top) / scale);
  }
  function handleClick(event: MouseEvent) {
    const point = findNearest(event);
    if (point !== null) onClick(point);
  }
  function handlePointerMove(event: PointerEvent) {
    hovered.value = event.pointerType === "mouse" ? findNearest(event) : null;
  }
  function handleKey(event: KeyboardEvent) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const neighbors = findNeighbors(graph, selected.value);
    if (event.key === "Enter" || event.key === " ") model.open();
    else if (event.key in neighbors) model.select(neighbors[event.key] ?? selected.value);
    else return;
    event.preventDefault();
  }

  return (
    <div
      ref={element}
      class="plot"
      tabIndex={0}
      role="application"
      aria-label={`State graph. ${graph.caption} ${HELP}`}
      {...SUPPRESS_SHORTCUTS}
      onClick={handleClick}
      onKeyDown={handleKey}
      onPointerMove={handlePointerMove}
      onPointerLeave={() => (hovered.value = null)}
    >
      {layout && (
        <svg ref={svg} viewBox={`0 0 ${width} ${layout.height}`} aria-hidden>
          {drawing}
          <Highlights model={model} layout={layout} />
        </svg>
      )}
    </div>
  );
}

function findNearestPoint(layout: Layout, x: number, y: number) {
  let nearest: number | null = null;
  let nearestDistance = HIT_RADIUS;
  for (const point of layout.x.keys()) {
    const distance = Math.hypot(layout.x[point] - x, layout.y[point] - y); // NaN if it is hidden
    if (distance < nearestDistance) {
      nearest = point;
      nearestDistance = distance;
    }
  }
  return nearest;
}

/** Return the point that each key moves to, if there is one. */
function findNeighbors(graph: Graph, point: number): Record<string, number | undefined> {
  const inLayer = (other: number) =>
    graph.depth[other] === graph.depth[point] ? other : undefined;
  return {
    ArrowDown: graph.edges[point][0]?.to,
    ArrowUp: graph.pathTo(point).map(graph.pointOf).at(-2),
    ArrowLeft: inLayer(point - 1),
    ArrowRight: inLayer(point + 1),
    Home: 0,
    End: graph.size - 1,
  };
}
