/*
 * An experiment in the built book. Python has precomputed a frame for every setting of the sliders,
 * which is a figure or some measurements. widgets/experiment/frames.py builds the payload.
 *
 * A link to its figure also names each slider's option, as in `figure=ID&step=3&Timeout=4`.
 */

import { useImperativeHandle, useMemo, useRef, useState } from "preact/hooks";
import { Figure } from "../figure/figure.tsx";
import type { FigurePayload } from "../figure/payload.ts";
import type { CodeRow, Scene } from "../scene/types.ts";
import { useAfterRender } from "../ui/hooks.ts";
import { Announcement } from "../ui/live_region.tsx";
import type { Address, Handle, WidgetProps } from "../ui/mount.tsx";
import { ServicesContext, useServices } from "../ui/services.ts";
import { Text } from "../ui/text.tsx";

interface Slider {
  label: string;
  options: string[];
  /** The option that it starts at. */
  index: number;
}
interface Measurements {
  measurements: [label: string, text: string][];
  plot: { svg: string; alt: string } | null;
}
interface ExperimentPayload {
  sliders: Slider[];
  /** One per setting. The last slider varies fastest. */
  frames: (Measurements | { figure: FigurePayload })[];
  /** The code that the frames' scenes share. */
  listings: CodeRow[][];
}
/** A scene that has an index into `listings` in place of its `code`. */
type StoredScene = Scene & { listing?: number };

/**
 * Return the index of the frame for a setting, which has the position of each slider. The positions
 * are like the digits of a number: with sliders of 3 and 4 options, [2, 1] is frame 2 * 4 + 1.
 */
function getFrameIndex(sliders: Slider[], setting: number[]) {
  let index = 0;
  for (const [i, { options }] of sliders.entries()) index = index * options.length + setting[i];
  return index;
}

/** Return an address whose links include a setting. */
const addSetting = (address: Address, sliders: Slider[], setting: number[]): Address => ({
  ...address,
  createLink(query) {
    for (const [i, { label, options }] of sliders.entries()) query.set(label, options[setting[i]]);
    return address.createLink(query);
  },
});

/** Return the setting that a link names. A slider that lacks the link's option has position -1. */
const readSetting = (query: URLSearchParams, sliders: Slider[]) =>
  sliders.map(({ label, options, index }) => options.indexOf(query.get(label) ?? options[index]));

export function Experiment(props: WidgetProps<ExperimentPayload, Pick<Handle, "openLink">>) {
  const { payload, address, handle } = props;
  const { sliders, frames, listings } = payload;
  const [setting, setSetting] = useState(sliders.map(({ index }) => index));
  const frame = frames[getFrameIndex(sliders, setting)];
  const figure = useRef<Handle>(null);
  const afterRender = useAfterRender();
  function openLink(query: URLSearchParams) {
    const linked = readSetting(query, sliders);
    if (linked.includes(-1)) return false;
    setSetting(linked);
    afterRender(() => figure.current?.openLink(query));
  }
  useImperativeHandle(handle ?? null, () => ({ openLink }));
  return (
    <div class={"figure" in frame ? "cl-trial" : "cl-bench"} role="group" aria-label="Experiment">
      <div class="cl-sliders">
        {sliders.map(({ label, options }, i) => (
          <label>
            <Text>{label}</Text>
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
      {"figure" in frame ? (
        <Animation
          figure={frame.figure}
          listings={listings}
          address={address && addSetting(address, sliders, setting)}
          handle={figure}
        />
      ) : (
        <Plot {...frame} />
      )}
    </div>
  );
}

interface AnimationProps extends Pick<WidgetProps<FigurePayload>, "address" | "handle"> {
  figure: FigurePayload;
  listings: CodeRow[][];
}

/**
 * The figure of one frame. The experiment's function may have defined classes that the page's
 * Python lacks, so the reader can't change the figure's run or edit its code.
 */
function Animation({ figure, listings, address, handle }: AnimationProps) {
  const payload = useMemo(() => restoreCode(figure, listings), [figure]);
  const services = useServices();
  const withoutPython = useMemo(
    () => ({ ...services, request: null, isReadOnly: true, findEditor: undefined }),
    [services],
  );
  return (
    <ServicesContext.Provider value={withoutPython}>
      <Figure payload={payload} address={address} handle={handle} opening="still" />
    </ServicesContext.Provider>
  );
}

function restoreCode(figure: FigurePayload, listings: CodeRow[][]): FigurePayload {
  const restore = ({ listing, ...scene }: StoredScene) =>
    listing === undefined ? scene : { ...scene, code: listings[listing] };
  const entries = figure.entries.map((entry) => ({
    ...entry,
    seeds: entry.seeds.map((branches) => branches.map(restore)),
  }));
  return { ...figure, entries };
}

const Plot = ({ measurements, plot }: Measurements) => (
  <>
    {plot && <img src={`data:image/svg+xml,${encodeURIComponent(plot.svg)}`} alt={plot.alt} />}
    <div class="cl-readout">
      <dl aria-hidden>
        {measurements.map(([label, text]) => (
          <div>
            <dt>
              <Text>{label}</Text>
            </dt>
            <dd>
              <Text>{text}</Text>
            </dd>
          </div>
        ))}
      </dl>
    </div>
    {/* In the list, only the numbers change, and they would be spoken without their labels. */}
    <Announcement>
      {measurements.map(([label, text]) => `${label}: ${text}.`).join(" ")}
    </Announcement>
  </>
);
