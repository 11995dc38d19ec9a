/* The controls below the cluster: playback, commands and the run's settings. */

import { useRef, useState } from "preact/hooks";
import { PlayButton, SpeedSelect } from "#widgets/panels/transport.tsx";
import { Popup } from "#widgets/ui/popup.tsx";
import type { LiveRun, Spec } from "./live.ts";

const TIMEOUTS: Option[] = [
  [true, "Random timeouts"],
  [false, "Identical timeouts"],
];

type Option = [value: unknown, text: string];

export function Playback({ live }: { live: LiveRun }) {
  return (
    <div class="cl-bar">
      <PlayButton player={live.player} />
      <TimeSlider live={live} />
      <SpeedSelect player={live.player} />
      <button
        class="cl-primary"
        aria-busy={live.tasks.isPending("command") || undefined}
        onClick={() => live.act({ kind: "command" })}
      >
        Send a command
      </button>
    </div>
  );
}

const TimeSlider = ({ live }: { live: LiveRun }) => (
  <input
    type="range"
    aria-label="Time"
    step="any"
    max={Math.max(live.latest.value, live.tasks.isPending("seek") ? live.sought.value : 0)}
    value={live.tasks.isPending("seek") ? live.sought.value : live.time.value}
    onInput={({ currentTarget }) => live.seek(currentTarget.valueAsNumber)}
  />
);

interface Props {
  live: LiveRun;
  rules: string[];
  servers: number[];
  /** Called with the type of a request for a counterexample, and its purpose. */
  onSearch(type: string, purpose: string): void;
}

export function Settings({ live, rules, servers, onSearch }: Props) {
  const moreButton = useRef<HTMLButtonElement>(null);
  const [isOpen, setOpen] = useState(false);
  // The reader's choice stays in view until Python has applied or refused it.
  const [chosen, setChosen] = useState(live.excerpt.value.spec);
  const spec = live.tasks.isPending("start") ? chosen : live.excerpt.value.spec;

  function restart(changes: Partial<Spec>) {
    setOpen(false);
    setChosen({ ...spec, ...changes });
    live.restart(changes);
  }
  function search(type: string, purpose: string) {
    setOpen(false);
    onSearch(type, purpose);
  }
  function renderSelect(name: "rule" | "servers" | "randomized", label: string, options: Option[]) {
    return (
      <select
        aria-label={label}
        value={JSON.stringify(spec[name])}
        onChange={({ currentTarget }) => restart({ [name]: JSON.parse(currentTarget.value) })}
      >
        {options.map(([value, text]) => (
          <option value={JSON.stringify(value)}>{text}</option>
        ))}
      </select>
    );
  }

  return (
    <div class="cl-bar">
      <label>
        Rule turned off
        {renderSelect(
          "rule",
          "Rule turned off",
          rules.map((rule) => [rule, rule]),
        )}
      </label>
      <button ref={moreButton} onClick={() => setOpen(true)}>
        More…
      </button>
      {isOpen && (
        <Popup label="More" anchor={() => moreButton.current} onClose={() => setOpen(false)}>
          <button onClick={() => restart({ seed: spec.seed + 1 })}>Start over</button>
          {renderSelect(
            "servers",
            "Servers",
            servers.map((n) => [n, `${n} servers`]),
          )}
          {renderSelect("randomized", "Election timeouts", TIMEOUTS)}
          <button onClick={() => search("raft_fuzz", "try random schedules")}>
            Search for a bug
          </button>
          <button onClick={() => search("raft_example", "show a known failure")}>
            Show a known failure
          </button>
        </Popup>
      )}
    </div>
  );
}
