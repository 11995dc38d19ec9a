/*
 * A puzzle: the reader places a point in each operation's bar, and sees what one server would answer
 * if the operations took effect in that order.
 *
 * Python has replayed every order that the points can have, so this only looks one up. The types
 * are declared under the same names in `linearization_points.py`.
 */

import { useState } from "preact/hooks";
import { chipsText } from "#lab/scene/chips.ts";
import type { Chips, Scene, Slot } from "#lab/scene/types.ts";
import { pluralize } from "#lab/shared/text.ts";
import { classes } from "#lab/shared/values.ts";
import { Chips as ChipList } from "#lab/ui/chips.tsx";
import type { WidgetProps } from "#lab/ui/mount.tsx";
import { Text } from "#lab/ui/text.tsx";
import { Puzzle } from "../games/puzzle.tsx";

/** An operation, from its call to its return. */
interface Bar {
  client: string;
  start: number;
  end: number;
  label: Chips;
}

/** What a single server does with one operation. */
interface ReplayStep {
  label: Chips;
  /** The color of its state afterward. */
  slot: Slot;
  isWrong: boolean;
}

interface Replay {
  steps: ReplayStep[];
  verdict: string;
}

interface History extends Pick<Scene, "values"> {
  title: string;
  /** The extent of the timeline, in the units of a bar's `start` and `end`. */
  length: number;
  bars: Bar[];
  /** By the indexes of the bars in order: "021" means bar 0, then bar 2, and then bar 1. */
  orders: Record<string, Replay>;
}

interface LinearizationPayload {
  histories: History[];
}

export function LinearizationPoints({ payload }: WidgetProps<LinearizationPayload>) {
  const [history, setHistory] = useState(payload.histories[0]);
  // By the index of a bar, the position of its point on the timeline, once the reader places it.
  const [points, setPoints] = useState<Record<number, number>>({});
  const { length, bars, orders } = history;
  const clients = [...new Set(bars.map(({ client }) => client))];
  // The indexes of the bars that have points, from left to right.
  const order = Object.keys(points)
    .map(Number)
    .sort((i, j) => points[i] - points[j]);
  const result = order.length === bars.length ? orders[order.join("")] : undefined;
  const percent = (x: number) => `${(100 * x) / length}%`;
  const span = (start: number, end: number) => ({
    left: percent(start),
    width: percent(end - start),
  });

  function open(next: History) {
    setHistory(next);
    setPoints({});
  }
  /**
   * Draw a bar, its label and its point. The point is the thumb of a slider that stops one unit
   * short of each end, so it is always strictly inside the bar. A dotted line ("cl-drop") leads
   * from it down to the server's row, which is `--below` rows away.
   */
  function drawBar({ client, start, end, label }: Bar, i: number) {
    const middle = (start + end) / 2;
    const place = ({ currentTarget }: { currentTarget: HTMLInputElement }) =>
      setPoints({ ...points, [i]: currentTarget.valueAsNumber });
    const isPlaced = i in points;
    const rank = isPlaced ? `number ${order.indexOf(i) + 1} of ${order.length}` : "no point yet";
    // A label may be wider than its bar, and must not overhang an end of the timeline. The style
    // sheet aligns it by `shareOnLeft`, which goes from 0 for a bar at the left end (left edges
    // aligned) to 1 for a bar at the right end (right edges aligned).
    const spaceOutside = length - (end - start);
    const shareOnLeft = spaceOutside === 0 ? 0 : start / spaceOutside;
    return (
      <>
        <div class="cl-bar" style={span(start, end)} />
        {isPlaced && <div class="cl-drop" style={{ left: percent(points[i]) }} />}
        <span
          class="cl-call"
          style={{
            left: percent(start),
            "--share": shareOnLeft,
            "--width": percent(end - start),
          }}
        >
          <ChipList run={history} chips={label} />
        </span>
        <div class={classes("cl-point", !isPlaced && "unplaced")} style={span(start + 1, end - 1)}>
          <input
            type="range"
            min={start + 1}
            max={end - 1}
            value={points[i] ?? middle}
            aria-label={`${client}: ${chipsText(label)}`}
            aria-valuetext={rank}
            onInput={place}
            onClick={place}
            onKeyDown={(event) => {
              if (event.key === "Enter") place(event);
            }}
          />
        </div>
      </>
    );
  }

  const variants = (
    <div role="group" aria-label="History">
      {payload.histories.map((other) => (
        <button aria-pressed={other === history} onClick={() => open(other)}>
          <Text>{other.title}</Text>
        </button>
      ))}
    </div>
  );
  const missing = pluralize(bars.length - order.length, "point");
  const status =
    result?.verdict ?? `Click a bar to place its point, and drag to move it. ${missing} to go.`;
  return (
    <Puzzle goal="Pick a point in each bar" variants={variants} status={status}>
      <div class="cl-lanes" key={history.title}>
        {clients.map((client, row) => (
          <>
            <b>{client}</b>
            <div style={{ "--below": clients.length - row }}>
              {bars.map((bar, i) => bar.client === client && drawBar(bar, i))}
            </div>
          </>
        ))}
        <b>
          <Text>One server</Text>
        </b>
        <div class="cl-server">
          {result?.steps.map(({ slot }, k) => (
            <i data-slot={slot} style={span(points[order[k]], points[order[k + 1]] ?? length)} />
          ))}
          <span>time →</span>
        </div>
      </div>
      <ol aria-label="What one server would do">
        {bars.map((_, k) => {
          const step = result?.steps[k];
          return (
            <li class={classes(!step && "empty", step?.isWrong && "wrong")}>
              {step && <ChipList run={history} chips={step.label} />}
              {step?.isWrong && <Text class="vh">, which is wrong</Text>}
            </li>
          );
        })}
      </ol>
    </Puzzle>
  );
}
