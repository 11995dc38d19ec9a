/* The controls below the cluster: playback, commands and the run's settings. */

import { useRef, useState } from "preact/hooks";
import { PlayButton, SpeedSelect } from "#lab/panels/transport.tsx";
import { Button, Select } from "#lab/ui/controls.tsx";
import { Popup } from "#lab/ui/popup.tsx";
import type { Excerpt, LiveRun, Spec } from "./live_run.ts";

export function Playback({ live }: { live: LiveRun }) {
  return (
    <div class="cl-bar">
      <PlayButton player={live.player} />
      <TimeSlider live={live} />
      <SpeedSelect player={live.player} />
      <Button
        text="Send a command"
        class="cl-primary"
        isBusy={live.tasks.isPending("command")}
        onClick={() => live.act({ kind: "command" })}
      />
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

interface RuleSelectProps {
  rules: Excerpt["rules"];
  value: string;
  onChange(rule: string): void;
}

function RuleSelect({ rules, value, onChange }: RuleSelectProps) {
  function renderGroup(label: string) {
    const members = rules.filter(({ group }) => group === label);
    const options = members.map(({ name }) => <option value={name}>{name}</option>);
    return label ? <optgroup label={label}>{options}</optgroup> : options;
  }
  const groups = new Set(rules.map(({ group }) => group));
  return (
    <select
      aria-label="Rule turned off"
      value={value}
      onChange={({ currentTarget }) => onChange(currentTarget.value)}
    >
      {[...groups].map(renderGroup)}
    </select>
  );
}

/** `draft` is the reader's latest Raft, if they have one. */
export function Settings({ live, draft }: { live: LiveRun; draft: Spec["own"] }) {
  const { rules, sizes } = live.excerpt.value;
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
  function showFailure() {
    setOpen(false);
    live.showFailure();
  }

  return (
    <div class="cl-bar">
      {spec.own ? (
        <p class="cl-running">
          {draft && draft.code !== spec.own.code ? (
            <Button text="Run your latest draft" onClick={() => restart({ own: draft })} />
          ) : (
            `${live.tasks.isPending("start") ? "Starting" : "Running"} your Raft`
          )}
        </p>
      ) : (
        <label>
          Rule turned off
          <RuleSelect rules={rules} value={spec.rule} onChange={(rule) => restart({ rule })} />
        </label>
      )}
      <Button text="More…" ref={moreButton} onClick={() => setOpen(true)} />
      {isOpen && (
        <Popup label="More" anchor={() => moreButton.current} onClose={() => setOpen(false)}>
          <button
            onClick={() => restart({ seed: spec.seed + 1, own: spec.own && (draft ?? spec.own) })}
          >
            Start over
          </button>
          <Select
            label="Servers"
            choices={sizes}
            format={(n) => `${n} servers`}
            value={spec.servers}
            onChange={(servers) => restart({ servers })}
          />
          {spec.own ? (
            <Button
              text="Run the book’s Raft"
              onClick={() => restart({ own: undefined, rule: rules[0].name, randomized: true })}
            />
          ) : (
            <>
              <Select
                label="Election timeouts"
                choices={[true, false]}
                format={(isRandom) => `${isRandom ? "Random" : "Identical"} timeouts`}
                value={spec.randomized}
                onChange={(randomized) => restart({ randomized })}
              />
              <Button text="Show a known failure" onClick={showFailure} />
              {draft && <Button text="Run your Raft" onClick={() => restart({ own: draft })} />}
            </>
          )}
        </Popup>
      )}
    </div>
  );
}
