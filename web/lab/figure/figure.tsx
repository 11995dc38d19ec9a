/*
 * The figure: a player, one view of one or two runs, and a caption.
 *
 * It is a widget of its own, and other widgets embed it. `FigureModel` has its state, as signals.
 * The small components below each read only the signals that they need, so that the whole figure
 * doesn't render on every frame.
 */

import { useImperativeHandle, useLayoutEffect, useMemo } from "preact/hooks";
import { Caption } from "../panels/caption.tsx";
import { Inspector } from "../panels/inspector.tsx";
import { findGlyph } from "../panels/picture.tsx";
import { handlePlayerKey } from "../panels/transport.tsx";
import { useAnimation } from "../player/player.ts";
import { isMotionAllowed } from "../shared/values.ts";
import { Explore } from "../stage/explore.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { type ElementRef, SUPPRESS_SHORTCUTS, useSize } from "../ui/hooks.ts";
import type { WidgetProps } from "../ui/mount.tsx";
import { Notice } from "../ui/notice.tsx";
import { useServices } from "../ui/services.ts";
import { useTasks } from "../ui/tasks.ts";
import type { Target } from "../views/view.ts";
import { useAutoplay } from "./autoplay.ts";
import { Controls } from "./controls.tsx";
import { FigureModel } from "./model.ts";
import { Pane } from "./pane.tsx";
import type { FigurePayload } from "./payload.ts";

const NARROW_WIDTH = 560; // pixels, as in figure.css; two runs are stacked below this
const MAX_HEIGHT = { wide: 556, narrow: 680, stacked: 790 };
const EXPERIMENT_HEIGHT = 80; // left for the sliders and the outcome

interface Props extends WidgetProps<FigurePayload> {
  /** Handles clicks on nodes and messages, in place of the inspector. */
  onSelect?(target: Target): void;
  /** The node or message to highlight, if `onSelect` handles clicks. */
  selected?: Target;
  /** Whether the reader has just asked for this run, which then plays at once. */
  isRequested?: boolean;
}

export function Figure(props: Props) {
  const { payload, address, handle, onStep, onSelect, selected, isRequested } = props;
  const { canAutoplay } = useServices();
  const { ref, width } = useSize<HTMLElement>();
  const footer = useSize();
  const tasks = useTasks();
  const model = useMemo(() => {
    const model = new FigureModel(payload, tasks, address?.key);
    if (isRequested && isMotionAllowed()) model.player.play({ restFirst: true });
    else if (payload.autoplay && canAutoplay) model.queue();
    return model;
  }, [payload, tasks]);
  const { player, panes } = model;
  useLayoutEffect(() => () => tasks.reset(), [model]);
  useAnimation(ref, player);
  useAutoplay(ref, player);
  useImperativeHandle(handle ?? null, () => createHandle(model), [model]);

  const paneHeight = getPaneHeight(payload, width, footer.height);
  const explorer = model.explorer.value;

  return (
    <>
      <section
        ref={ref}
        class="cl-fig"
        role="group"
        aria-label={payload.entries.map(({ title }) => title).join(" and ")}
        tabindex={-1}
        onKeyDown={(event) => handlePlayerKey(event, player, { f: () => model.explore() })}
        {...SUPPRESS_SHORTCUTS}
      >
        {payload.outcome && <Outcome model={model} />}
        {payload.about && <p class="cl-fig-about">{payload.about}</p>}
        <div class="cl-panes">
          {panes.map((_, side) => (
            <Pane
              model={model}
              side={side}
              height={paneHeight}
              selected={selected ?? (model.side.value === side ? model.selected.value : null)}
              onSelect={(target) => (onSelect ? onSelect(target) : model.select(side, target))}
            />
          ))}
          {!model.selected.value && !explorer && <Notice tasks={tasks} />}
        </div>
        <div ref={footer.ref}>
          <Narration model={model} />
          <Controls model={model} isEditable={!!address} />
        </div>
        <Selection model={model} figure={ref} />
      </section>
      {explorer && (
        <Dialog
          class="cl-explorer"
          label="Explore this run"
          backLabel="Back to the text"
          onClose={() => model.leaveExplorer()}
        >
          <Explore explorer={explorer} display={model.display} address={address} />
        </Dialog>
      )}
      {onStep && <StepReporter model={model} onStep={onStep} />}
    </>
  );
}

/** Return the pixels that each pane may take up, above a footer of the given height. */
function getPaneHeight(payload: FigurePayload, width: number, footerHeight: number) {
  const isNarrow = width + 2 < NARROW_WIDTH; // The border is a pixel wide.
  const rows = isNarrow ? payload.entries.length : 1; // In a narrow figure, the panes are stacked.
  let maxHeight = MAX_HEIGHT.wide;
  if (isNarrow) maxHeight = rows > 1 ? MAX_HEIGHT.stacked : MAX_HEIGHT.narrow;
  const reserved = footerHeight + (payload.outcome ? EXPERIMENT_HEIGHT : 0);
  return Math.floor(((payload.height ?? maxHeight) - reserved) / rows);
}

/** Return the methods with which a host or an enclosing widget controls the figure. */
const createHandle = (model: FigureModel) => ({
  goTo: (k: number) => model.goTo(k),
  play: () => model.player.play(),
  pause: () => model.player.pause(),
  openLink(query: URLSearchParams) {
    const explorer = model.explorer.value ?? model.explore();
    explorer.openLink(query);
  },
});

/** In an experiment, the sentence that says how the run ends. A fork has its own ending. */
function Outcome({ model }: { model: FigureModel }) {
  const { run } = model.active.value.session;
  return (
    <p class="cl-fig-outcome" role="status">
      {model.isForked.value ? run.value.ending : model.payload.outcome}
    </p>
  );
}

function Narration({ model }: { model: FigureModel }) {
  return (
    <Caption
      text={model.caption.value}
      texts={model.captions.value}
      isPlaying={model.player.playing.value}
    />
  );
}

/** The inspector of the selected node or message. */
function Selection({ model, figure }: { model: FigureModel; figure: ElementRef }) {
  const target = model.selected.value;
  if (!target) return null;
  const { session, k } = model.active.value;
  const findPane = () => figure.current?.querySelectorAll(".cl-pane")[model.side.value] ?? null;
  return (
    <Inspector
      key={JSON.stringify([model.side.value, target])}
      run={session.run.value}
      k={k.value}
      target={target}
      tasks={model.tasks}
      anchor={() => findGlyph(findPane(), target)}
      onMove={(move) => model.move(move)}
      onClose={() => (model.selected.value = null)}
    />
  );
}

/** Report the step of the first run, whether the figure or Explore is showing it. */
function StepReporter({ model, onStep }: Pick<Required<Props>, "onStep"> & { model: FigureModel }) {
  const [{ session, k: step }] = model.panes;
  const explorer = model.explorer.value;
  const k = explorer?.index.value === 0 ? explorer.k.value : step.value;
  const run = session.run.value;
  useLayoutEffect(() => {
    onStep(k, run);
  }, [k, run]);
  return null;
}
