/* An experiment in the built book. Python has precomputed a frame for every slider setting. */

import { useState } from "preact/hooks";
import type { WidgetProps } from "../ui/mount.tsx";

interface ExperimentPayload {
  sliders: { label: string; options: string[]; index: number }[];
  /** One per setting. The last slider varies fastest. */
  frames: { measurements: [string, string][]; plot: { svg: string; alt: string } | null }[];
}

export function Experiment({ payload: { sliders, frames } }: WidgetProps<ExperimentPayload>) {
  const [setting, setSetting] = useState(sliders.map(({ index }) => index));
  const frame = sliders.reduce((index, { options }, i) => index * options.length + setting[i], 0);
  const { measurements, plot } = frames[frame];
  return (
    <div class="cl-bench" role="group" aria-label="Experiment">
      <div class="cl-sliders">
        {sliders.map(({ label, options }, i) => (
          <label>
            <span>{label}</span>
            <input
              type="range"
              max={options.length - 1}
              value={setting[i]}
              aria-valuetext={options[setting[i]]}
              onInput={(event) => setSetting(setting.with(i, event.currentTarget.valueAsNumber))}
            />
            <b aria-hidden>{options[setting[i]]}</b>
          </label>
        ))}
      </div>
      {plot && <img src={`data:image/svg+xml,${encodeURIComponent(plot.svg)}`} alt={plot.alt} />}
      <div class="cl-readout" role="status">
        <dl>
          {measurements.map(([label, text]) => (
            <div>
              <dt>{label}</dt>
              <dd>{text}</dd>
            </div>
          ))}
        </dl>
      </div>
    </div>
  );
}
