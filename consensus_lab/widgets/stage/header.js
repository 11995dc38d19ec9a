/* The stage header: title, description, and the run, seed and branch selectors. */

import { attrs, h } from "../shared/dom.js";
import { isPresent } from "../shared/values.js";
import { describeBranch, describeSeed } from "./branches.js";

/**
 * Return the author's description, or a neutral one on runs that it wasn't written for.
 *
 * @param {Stage} stage
 */
function getDescription({ seed, entry, position, run }) {
  const { recordedCount } = seed();
  const text = entry().about;
  if (text && position.branch > 0) return `${describeBranch(run, position.branch)}.`;
  return text && !recordedCount ? "Another run of the same system." : text;
}

/** @param {Stage} stage */
export function renderHeader(stage) {
  const { position, box, dom, requests, run } = stage;
  const {
    select,
    title,
    meta,
    seeds: picker,
    seedPicker,
    about,
    strip,
    undo,
    branches,
  } = dom.header;
  const { seeds } = stage.entry();
  const text = getDescription(stage);
  const nodes = `${run.n} ${run.n === 1 ? "node" : "nodes"}`;
  select.value = position.entry;
  title.textContent = position.branch ? `${run.title} (forked)` : run.title;
  about.textContent = text ?? "";
  about.hidden = !text;
  seedPicker.hidden = seeds.length < 2;
  picker.replaceChildren(
    ...seeds.map(({ branches }, i) => h("option", attrs({ value: i }), describeSeed(branches, i))),
  );
  picker.value = position.seed;
  const seed = seeds.length < 2 && isPresent(run.seed) && `seed ${run.seed}`;
  const parts = [run.protocol, nodes, `${run.network} network`, seed];
  meta.textContent = parts.filter(isPresent).join(", ");
  box.setAttribute("aria-label", `${run.title}: a run of ${run.protocol} on ${nodes}`);
  // A scripted run can be simulated afresh if its system says what the nodes propose.
  const canSimulate = stage.request && !run.annotation && run.run.system?.proposals?.length;
  dom.playback.newSeed.hidden =
    seeds.length < 2 && !isPresent(stage.branches()[0].seed) && !canSimulate;
  branches.hidden = stage.branches().length < 2;
  undo.hidden = !requests.undoCount();
  strip.replaceChildren(
    ...stage.branches().map((branch, i) => {
      const label = describeBranch(branch, i);
      return h(
        "button",
        attrs({
          "data-branch": i,
          "aria-pressed": i === position.branch,
          "aria-label": label,
          title: label,
        }),
        i + 1,
      );
    }),
  );
}
