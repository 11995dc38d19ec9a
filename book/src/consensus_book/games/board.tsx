/* Where a game is played: the picture, the moves, the caption and the playback controls. */

import { type Signal, useSignal } from "@preact/signals";
import type { ComponentProps } from "preact";
import { MoveList } from "#widgets/panels/moves.tsx";
import { Picture } from "#widgets/panels/picture.tsx";
import { Transport } from "#widgets/panels/transport.tsx";
import { toStepTime } from "#widgets/player/stops.ts";
import type { Move } from "#widgets/scene/types.ts";
import { Notice } from "#widgets/ui/notice.tsx";
import type { Target } from "#widgets/views/view.ts";
import type { Game } from "./game.ts";

const PICTURE_HEIGHT = 260; // pixels

interface Props extends Pick<ComponentProps<typeof MoveList>, "annotate"> {
  game: Game;
  onMove(move: Move): void;
}

export function Board({ game, onMove, annotate }: Props) {
  const { player, tasks } = game;
  const [run, k] = [game.run.value, game.k.value];
  const hovered = useSignal<Target | null>(null);
  return (
    <>
      {/* Playback stops at the press, so that the same move is there at the release. */}
      <div class="cl-scene" onPointerDown={({ target }) => isMove(target) && game.stop()}>
        <GamePicture game={game} hovered={hovered} onMove={onMove} />
        <div class="cl-next">
          <b>Can happen next</b>
          <MoveList
            run={run}
            k={k}
            events={game.events.value}
            openGroups={["crash"]}
            annotate={annotate}
            tasks={tasks}
            onMove={onMove}
            onHover={(target) => (hovered.value = target)}
          />
        </div>
      </div>
      <div class="cl-playback">
        <p class="cl-caption" aria-live={player.playing.value ? "off" : "polite"}>
          <span class="k num">{k ? `Step ${k}` : "Start"}</span>
          <span>{run.steps[k - 1]?.caption ?? "Nothing has happened yet."}</span>
        </p>
        <Transport player={player} />
        <Notice tasks={tasks} />
      </div>
    </>
  );
}

const isMove = (target: EventTarget | null) => (target as Element).closest("button, [data-m]");

/** The picture, in which clicking a message delivers it. */
function GamePicture({ game, hovered, onMove }: Props & { hovered: Signal<Target | null> }) {
  const { position, playing } = game.player;
  const run = game.run.value;
  return (
    <Picture
      run={run}
      frame={{
        u: toStepTime(run, position.value),
        hovered: hovered.value,
        isPlaying: playing.value,
      }}
      display={{ isDetailed: true }}
      maxHeight={PICTURE_HEIGHT}
      onSelect={(target) =>
        target?.msg !== undefined && onMove({ kind: "deliver", msg: target.msg })
      }
    />
  );
}
