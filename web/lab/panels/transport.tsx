/* A player's controls: its buttons, its slider and its keys. Figures and Explore share them. */

import type { ComponentChildren } from "preact";
import type { Player } from "../player/player.ts";
import { Button, Select } from "../ui/controls.tsx";

const SNAP_DISTANCE = 0.1; // Dragging this close to a stop lands on it.
const SPEEDS = [0.1, 0.3, 1, 3, 10];
const SKIP_LABELS = {
  moment: ["Previous moment", "Next moment"],
  step: ["Step back", "Step forward"],
};

interface Props {
  player: Player;
  /** What a stop is. Moments get a dot each. */
  unit?: keyof typeof SKIP_LABELS;
  /** Whether the reader sees the end first, so that starting over isn't a replay. */
  opensAtEnd?: boolean;
  children?: ComponentChildren;
}

export function Transport({ player, unit = "step", opensAtEnd, children }: Props) {
  const [back, forward] = SKIP_LABELS[unit];
  return (
    <div class="cl-transport">
      <SkipButton player={player} direction={-1} label={back} />
      <PlayButton player={player} opensAtEnd={opensAtEnd} />
      <SkipButton player={player} direction={1} label={forward} />
      <Track player={player} unit={unit} />
      {unit === "step" && <Counter player={player} />}
      {children}
    </div>
  );
}

function SkipButton(props: { player: Player; direction: number; label: string }) {
  const { player, direction, label } = props;
  const isAtLimit =
    direction < 0
      ? player.upcoming.value === 0
      : player.position.value === player.timeline.value.end;
  const icon = direction < 0 ? "back" : "fwd";
  return (
    <Button
      icon={icon}
      label={label}
      aria-disabled={isAtLimit}
      onClick={() => player.skip(direction)}
    />
  );
}

export function PlayButton({ player, opensAtEnd }: Props) {
  let label = "Play";
  let icon = "play";
  if (player.playing.value) {
    label = "Pause";
    icon = "pause";
  } else if (player.hasEnded.value && !opensAtEnd) {
    label = "Replay";
    icon = "reset";
  }
  return (
    <Button
      class="cl-toggle"
      icon={icon}
      text={label}
      label={label}
      onClick={() => player.toggle()}
    />
  );
}

/** The slider. It is drawn by `.cl-stops`, and operated through a range input on top of that. */
function Track({ player, unit }: Props) {
  const position = player.position.value;
  const { end } = player.timeline.value;
  const first = unit === "moment" ? 1 : 0; // Moments are counted from 1, and steps from 0.
  const percentPlayed = (100 * position) / (end || 1);
  function drag(position: number) {
    const stop = Math.round(position);
    player.seek(Math.abs(position - stop) < SNAP_DISTANCE ? stop : position);
  }
  return (
    <div class="cl-track">
      <div class="cl-stops" style={{ "--played": `${percentPlayed}%` }}>
        {unit === "moment" &&
          Array.from({ length: end + 1 }, (_, i) => <i class={i <= position ? "passed" : ""} />)}
      </div>
      <input
        type="range"
        step="any"
        max={end}
        value={position}
        aria-label="Timeline"
        aria-valuetext={`${Math.floor(position) + first} of ${end + first}`}
        onInput={({ currentTarget }) => drag(currentTarget.valueAsNumber)}
      />
    </div>
  );
}

const Counter = ({ player }: Props) => (
  <span class="cl-count num">
    <b>{Math.floor(player.position.value)}</b> / {player.timeline.value.end}
  </span>
);

export const SpeedSelect = ({ player }: { player: Player }) => (
  <Select
    class="cl-speed"
    label="Speed"
    choices={SPEEDS}
    format={(speed) => `${speed}×`}
    value={player.speed.value}
    onChange={(speed) => (player.speed.value = speed)}
  />
);

/** Handle a key that controls a player or is in `shortcuts`, unless a control inside needs it. */
export function handlePlayerKey(
  event: KeyboardEvent,
  player: Player,
  shortcuts: Record<string, () => void> = {},
) {
  const target = event.target as Element;
  const hasCtrl = event.ctrlKey || event.metaKey;
  if (event.defaultPrevented || event.altKey || target.closest("form")) return;
  if (target.closest("select") && !hasCtrl) return;

  const actions: Record<string, () => void> = {
    ArrowLeft: () => player.skip(-1),
    ArrowRight: () => player.skip(1),
    Home: () => player.seek(0),
    End: () => player.seek(Infinity),
  };
  const isOnSlider = target.matches("input");
  if (isOnSlider) {
    actions.ArrowDown = actions.ArrowLeft;
    actions.ArrowUp = actions.ArrowRight;
  }
  if (!target.closest("button, summary")) actions[" "] = () => player.toggle();
  Object.assign(actions, shortcuts);

  const action = actions[hasCtrl ? `Ctrl+${event.key}` : event.key];
  if (!action) return;
  event.preventDefault();
  event.stopPropagation();
  action();
}
