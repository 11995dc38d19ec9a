/* The picture of a game, whose messages and nodes are the controls. */

import { useMemo, useRef, useState } from "preact/hooks";
import { findGlyph, Picture } from "#lab/panels/picture.tsx";
import { describeMove, getMoveKey } from "#lab/player/branches.ts";
import { getTime, listSteps } from "#lab/player/stops.ts";
import { planTiming } from "#lab/scene/timing.ts";
import type { Move } from "#lab/scene/types.ts";
import { clamp } from "#lab/shared/values.ts";
import { Button } from "#lab/ui/controls.tsx";
import { Popup } from "#lab/ui/popup.tsx";
import type { Target } from "#lab/views/view.ts";
import type { GameModel } from "./model.ts";

const PICTURE_HEIGHT = 420; // pixels

export function Board({ game }: { game: GameModel }) {
  const { player, tasks } = game;
  const ref = useRef<HTMLDivElement>(null);
  const [menu, setMenu] = useState<Target | null>(null);
  const [hovered, setHovered] = useState<Target | null>(null);
  const [run, { status }] = [game.run.value, game.position.value];
  const first = game.path[0].status.at;
  const timing = useMemo(() => planTiming(run, listSteps(run.N, first)), [run, first]);
  const position = clamp(player.position.value - first, 0, timing.stops.length - 1);
  // Of several identical messages, only the oldest has a move.
  const identify = (msg = -1) => {
    const m = run.messages[msg];
    return m && JSON.stringify([m.from, m.to, m.label, m.fields]);
  };
  const listMoves = ({ node, msg }: Target) =>
    status.moves.filter((move) => move.node === node && identify(move.msg) === identify(msg));
  const marked = status.moves.find((move) => tasks.isPending(getMoveKey(move)));

  function play(move: Move) {
    setMenu(null);
    game.move(move);
  }
  function select(target: Target | null) {
    const moves = target ? listMoves(target) : [];
    game.stop();
    if (moves.length > 1) setMenu(target);
    else if (moves.length) play(moves[0]);
  }

  return (
    <div
      ref={ref}
      class="cl-board"
      data-ended={!!status.ending && player.position.value === status.at}
    >
      <Picture
        run={run}
        timing={timing}
        frame={{
          u: getTime(timing.stops, position),
          hovered,
          selected: menu ?? ((marked ?? game.hint.value?.move) as Target | undefined),
        }}
        display={{
          fields: game.level.value.fields,
          isDetailed: true,
          isFixed: true,
        }}
        maxHeight={PICTURE_HEIGHT}
        onSelect={select}
        onHover={setHovered}
      />
      {menu && (
        <Popup
          anchor={() => findGlyph(ref.current, menu)}
          label="Moves"
          onClose={() => setMenu(null)}
        >
          {listMoves(menu).map((move) => (
            <Button
              text={move.name ? `fire the ${move.name} timer` : describeMove(run, move)}
              onClick={() => play(move)}
            />
          ))}
        </Popup>
      )}
    </div>
  );
}
