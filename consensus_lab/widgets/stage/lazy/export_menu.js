/* Exports the current run as a link, an embed snippet, an SVG image or JSON. */

import { getErrorMessage } from "../../shared/values.js";
import { download } from "../../shared/widget.js";
import { getSeedId } from "../branches.js";

/** @typedef {ReturnType<typeof createExporters>} Exporters */

/**
 * Export the current run and report success or failure to the user.
 *
 * @param {Stage} stage
 * @param {keyof Exporters} format
 */
export async function exportRun(stage, format) {
  try {
    await createExporters(stage)[format]();
  } catch (error) {
    stage.requests.showToolNotice(getErrorMessage(error));
  }
}

/** @param {Stage} stage */
function createExporters(stage) {
  const { position } = stage;
  const { showToolNotice } = stage.requests;
  const k = stage.player.targetStep();
  const loadModule = /** @type {Load} */ (stage.loadModule); // non-null: it loaded this module

  /** Return the URL fragment for the current run and step. */
  async function buildFragment() {
    const { recordedCount, branches } = stage.seed();
    const { id, nth } = stage.entry();
    const { run } = stage.run;
    const isUserBranch = position.branch >= recordedCount;
    const indexes = { seed: getSeedId(branches, position.seed), branch: `${position.branch + 1}` };
    const query = new URLSearchParams({
      run: id,
      ...(nth > 1 && { nth: `${nth}` }),
      ...(!isUserBranch && indexes),
      step: `${k}`,
    });
    if (isUserBranch) query.set("data", await (await loadModule("share")).encode(run));
    return `#${query}`;
  }
  async function link() {
    history.replaceState(history.state, "", await buildFragment());
    await navigator.clipboard.writeText(location.href).then(
      () => showToolNotice("Link to this step copied."),
      () => showToolNotice("The link to this step is in the address bar."),
    );
  }
  async function embed() {
    const { scrollHeight } = stage.element;
    const hash = await buildFragment();
    const { buildEmbedHtml } = await loadModule("share");
    const html = buildEmbedHtml(location, hash, stage.run.title, scrollHeight);
    await navigator.clipboard.writeText(html).then(
      () => showToolNotice("Copied: paste it into the HTML of your page."),
      () => showToolNotice(html, true),
    );
  }

  /** @param {string} extension */
  function fileName(extension) {
    const name = [stage.entry().id, stage.run.seed ?? position.seed, k].join("-");
    return `${name.replace(/[^\w.-]+/g, "_")}.${extension}`;
  }
  async function svg() {
    const { serializeSvg } = await loadModule("svg_export");
    const fill = getComputedStyle(stage.box).backgroundColor;
    const title = `${stage.run.title}, step ${k}`;
    const text = serializeSvg({ title, fill }, stage.picture.svg(), stage.diagram.svg());
    download(fileName("svg"), "image/svg+xml", text);
    showToolNotice("Picture saved.");
  }
  async function json() {
    download(fileName("json"), "application/json", JSON.stringify(stage.run.run, null, 1));
    showToolNotice("Run saved.");
  }
  return { link, embed, svg, json };
}
