/* The layout that the games share. */

import type { ComponentChildren } from "preact";
import { useRef } from "preact/hooks";
import { handlePlayerKey } from "#widgets/panels/transport.tsx";
import { useAnimation } from "#widgets/player/player.ts";
import { classes } from "#widgets/shared/values.ts";
import { Button } from "#widgets/ui/controls.tsx";
import { SUPPRESS_SHORTCUTS } from "#widgets/ui/hooks.ts";
import type { Game } from "./game.ts";

interface Props {
  game: Game;
  title: string;
  goal: string;
  /** How the game stands, for its styles. */
  state: string;
  class?: string;
  children: ComponentChildren;
}

export function GameFrame({ game, title, goal, state, ...props }: Props) {
  const ref = useRef<HTMLElement>(null);
  const undo = () => game.undo();
  useAnimation(ref, game.player);
  return (
    <section
      ref={ref}
      class={classes("cl-game", props.class)}
      aria-label={title}
      data-state={state}
      tabindex={-1}
      onKeyDown={(event) =>
        handlePlayerKey(event, game.player, { "Ctrl+z": undo, Backspace: undo })
      }
      {...SUPPRESS_SHORTCUTS}
    >
      <h3 class="cl-title">{title}</h3>
      <p class="cl-goal">{goal}</p>
      {props.children}
    </section>
  );
}

interface LevelsProps {
  label: string;
  /** The attribute that holds each button's index. */
  attribute: string;
  levels: { name: string; about: string }[];
  current: number;
  onSelect(index: number): void;
}

/** The opponents or strategies that the reader can play against. */
export function Levels({ label, attribute, levels, current, onSelect }: LevelsProps) {
  const { about } = levels[current];
  return (
    <div class="cl-opponents" role="group" aria-label={label}>
      <span aria-hidden>{label}</span>
      {levels.map(({ name }, i) => (
        <button aria-pressed={i === current} onClick={() => onSelect(i)} {...{ [attribute]: i }}>
          {name}
        </button>
      ))}
      {about && <p class="cl-about">{about}</p>}
    </div>
  );
}

/** The buttons that take back one move or all of them. */
export function RetryTools({ game, onRestart }: { game: Game; onRestart(): void }) {
  return (
    <>
      <Button
        icon="undo"
        text="Undo"
        class="retry"
        aria-disabled={game.k.value === 0 && !game.tasks.isPending()}
        isBusy={game.tasks.isPending("undo")}
        onClick={() => game.undo()}
      />
      <Button icon="reset" text="Start over" class="retry" onClick={onRestart} />
    </>
  );
}
