/*
 * The static HTML of a widget's output, which base.py writes, and the edits that saving.ts makes to it:
 * it shows a run that the reader has changed, adds a still, or leaves out the stills.
 */

import { pack, unpack } from "../shared/compression.ts";
import type { ChangedRun } from "../ui/mount.tsx";
import { type Bundle, drawStill } from "./still.ts";

/** An output's representations, by MIME type. */
export type Data = Record<string, any>;

export interface Output {
  data: Data;
  changedRun?: ChangedRun;
}

const OPENING = '<div class="cl-';
const PLACEHOLDER = /<p class="cl-rerun" data-alt="([^"]*)">[^<]*<\/p>/;
const PAYLOAD = /data-widget="(\w+)"><script type="application\/(json|zlib)">([^<]*)/;
const STILL = /\n<img data-still="\w+" alt="([^"]*)"[^>]*>\n/g; // as in tools/stills.py
const CHANGED_NOTE = "This run was changed in the notebook. Running the cell resets it.";
const TOO_LARGE_ADVICE =
  "The server refused this notebook as too large, so it was saved without its pictures. " +
  "To see the picture, run the cells above this one, and then run this cell again. " +
  "To keep it, clear some other outputs, or ask your administrator to raise the size limit.";

export const getHtml = (data: Data) => String(data["text/html"]);

/** Return whether one of our widgets wrote an output. */
export const isOurs = (data: Data) => getHtml(data).startsWith(OPENING);

/** Return the kind of widget whose still belongs in an output, if the output has a placeholder. */
export function findPicturedKind({ data, changedRun }: Output) {
  if (!PLACEHOLDER.test(getHtml(data))) return;
  return changedRun?.kind ?? getHtml(data).match(PAYLOAD)?.[1];
}

function createElement(tag: string, ...children: (Node | string)[]) {
  const element = document.createElement(tag);
  element.append(...children);
  return element;
}

/**
 * Return the output of a figure or a stage, rewritten for a run that the reader has changed. It has
 * no payload, which can be too large to save until `addStill` has compressed it.
 */
export function showChangedRun(data: Data, run: ChangedRun): Data {
  const { title, about, outcome, captions, transcript } = run;
  const { body } = new DOMParser().parseFromString(getHtml(data), "text/html");
  const root = body.firstElementChild!;
  const figure = root.querySelector("figure");
  if (!figure) return data; // An experiment has replaced its figure with an error.
  root.removeAttribute("data-widget");
  root.querySelector("script")?.remove();
  if (outcome !== undefined) figure.previousElementSibling!.textContent = outcome;

  const ending = captions.at(-1)!;
  const alt = `${title}, at the end of the changed run. ${ending}`;
  figure.querySelector(".cl-rerun")!.setAttribute("data-alt", alt);
  const steps = captions.slice(0, -1).map((caption) => createElement("li", caption));
  steps.push(createElement("li", createElement("b", ending)));
  const caption = figure.querySelector("figcaption")!;
  caption.replaceChildren(createElement("b", title));
  if (about) caption.append(createElement("br"), about);
  caption.append(createElement("br"), CHANGED_NOTE, createElement("ol", ...steps));
  root.querySelector("details pre")!.textContent = transcript;
  return { "text/html": root.outerHTML, "text/plain": `${CHANGED_NOTE}\n${transcript}` };
}

function readPayload(html: string) {
  const [, , format, text] = html.match(PAYLOAD)!;
  return format === "json" ? JSON.parse(text) : unpack(text);
}

/** Return an output's HTML with a still in place of its placeholder, and with its payload. */
export async function addStill({ data, changedRun }: Output, kind: string, bundle: Bundle) {
  let html = getHtml(data);
  if (changedRun) {
    const script = `<script type="application/zlib">${await pack(changedRun.payload)}</script>`;
    html = html.replace(">", ` data-widget="${kind}">${script}`);
  }
  const { url, width, height } = await drawStill(bundle, kind, await readPayload(html));
  // This is the form that tools/stills.py recognizes, so nbval ignores it.
  const still = `<img data-still="saved" alt="$1" width="${width}" height="${height}" src="${url}">`;
  return html.replace(PLACEHOLDER, `\n${still}\n`);
}

/** Replace an output's still, even one that the notebook came with, or its placeholder with the reason. */
export function removeStills(data: Data) {
  if (typeof data["text/html"] !== "string") return;
  const placeholder = `<p class="cl-rerun" data-alt="$1">${TOO_LARGE_ADVICE}</p>`;
  for (const pattern of [PLACEHOLDER, STILL])
    data["text/html"] = data["text/html"].replace(pattern, placeholder);
}
