/* One run of a figure: a status line, the picture, and the optional strips under it. */

import { useMemo } from "preact/hooks";
import { CodeStrip } from "../panels/code.tsx";
import { getHistoryHeight, History } from "../panels/history.tsx";
import { Picture } from "../panels/picture.tsx";
import { getStatus, Outcomes, PropertyChip } from "../panels/verdicts.tsx";
import { getFocus } from "../scene/focus.ts";
import { splitCamelCase } from "../shared/text.ts";
import { classes } from "../shared/values.ts";
import { useSize } from "../ui/hooks.ts";
import type { Target } from "../views/view.ts";
import type { FigureModel } from "./model.ts";
import { Observed } from "./observer.tsx";

const CODE_HEIGHT = 79; // pixels, as in panels.css

interface Props {
  model: FigureModel;
  side: number;
  /** The pixels available. */
  height: number;
  selected: Target | null;
  onSelect(target: Target): void;
}

export function Pane(props: Props) {
  const { model, side, height } = props;
  const isObserving = model.isObserving.value;
  const { payload } = model;
  const { session, timing, around, k: step } = model.panes[side];
  const run = session.run.value;
  const k = step.value;
  const head = useSize();
  // The status of every moment is there but invisible, so that the picture never moves.
  const placeholders = useMemo(
    () => timing.value.stops.map(({ k }) => <Status model={model} side={side} k={k} />),
    [timing.value],
  );
  const hasHead = payload.entries.length > 1 || !!payload.show?.length || !!payload.outcomes;
  const hasCode = payload.code && run.code;
  const freeHeight = height - head.height - (hasCode ? CODE_HEIGHT : 0);
  const tableHeight = payload.history ? getHistoryHeight(run) : 0;
  // The code strip stays at the last key moment, because other steps pass too quickly to read.
  const codeStep = around.value.findLast((stop) => stop.k <= k)!.k;
  return (
    <div class={classes("cl-pane", isObserving && "observed")}>
      <div ref={head.ref}>
        {hasHead && (
          <div class="cl-pane-head cl-stack">
            <Status model={model} side={side} k={k} />
            {placeholders}
          </div>
        )}
      </div>
      <div class="cl-view">
        <MovingPicture {...props} height={Math.floor(freeHeight - tableHeight)} />
        {tableHeight > 0 && <History run={run} k={k} />}
      </div>
      {hasCode && (
        <CodeStrip run={run} k={codeStep} line={getFocus(run, around.value, codeStep).line} />
      )}
      {isObserving && <Observed model={model} side={side} />}
    </div>
  );
}

/** The only part of a pane that renders on every frame. */
function MovingPicture({ model, side, height, selected, onSelect }: Props) {
  const { session, shown, u, around } = model.panes[side];
  return (
    <Picture
      run={session.run.value}
      timing={shown.value}
      display={model.display}
      frame={{ u: u.value, stops: around.value, selected, isPlaying: model.player.playing.value }}
      maxHeight={height}
      onSelect={(target) => target && onSelect(target)}
    />
  );
}

/** The line above the picture: the run's title, its possible outcomes and its properties. */
function Status({ model, side, k }: { model: FigureModel; side: number; k: number }) {
  const { entries, show = [], outcomes } = model.payload;
  const run = model.panes[side].session.run.value;
  const shown = run.properties.filter(({ name }) => show.includes(name));
  // Without a kernel, only the built-in properties are checked on a reader's fork.
  const unchecked = show.filter((name) => !shown.some((property) => property.name === name));
  return (
    <div>
      {entries.length > 1 && <b class="cl-pane-title">{entries[side].title}</b>}
      {outcomes && <Outcomes run={run} k={k} />}
      {shown.map((property) => (
        <PropertyChip property={property} status={getStatus(property, k, run)} />
      ))}
      {unchecked.map((name) => (
        <span class="cl-chip open">
          <b>{splitCamelCase(name)}</b>not checked here
        </span>
      ))}
    </div>
  );
}
