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
const ENTITIES: Record<string, string> = {
  "&": "&amp;",
  "<": "&lt;",
  ">": "&gt;",
  '"': "&quot;",
  "'": "&#x27;",
};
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

const escapeHtml = (text: string) => text.replace(/[&<>"']/g, (character) => ENTITIES[character]);

function renderCaption({ title, about = "", captions }: ChangedRun) {
  const heading = [`<b>${escapeHtml(title)}</b>`, escapeHtml(about), CHANGED_NOTE].filter(Boolean);
  const steps = captions.map(escapeHtml);
  steps.push(`<b>${steps.pop()}</b>`);
  return `${heading.join("<br>")}<ol>${steps.map((step) => `<li>${step}</li>`).join("")}</ol>`;
}

/**
 * Return the output of a figure or a stage, rewritten for a run that the reader has changed. It has
 * no payload, which can be too large to save until `addStill` has compressed it.
 */
export function showChangedRun(data: Data, run: ChangedRun): Data {
  const { title, outcome, captions, transcript } = run;
  let html = getHtml(data);
  if (!PLACEHOLDER.test(html)) return data; // An experiment has replaced its figure with an error.
  const alt = `${title}, at the end of the changed run. ${captions.at(-1)}`;
  const edits: [RegExp, string][] = [
    [/ data-widget="\w+"><script[^>]*>[^<]*<\/script>/, ">"],
    [/ data-alt="[^"]*"/, ` data-alt="${escapeHtml(alt)}"`],
    [/<figcaption>.*<\/figcaption>/s, `<figcaption>${renderCaption(run)}</figcaption>`],
    [/<pre>[^<]*<\/pre>/, `<pre>${escapeHtml(transcript)}</pre>`],
  ];
  if (outcome !== undefined)
    edits.push([/<p>[^<]*<\/p><figure>/, `<p>${escapeHtml(outcome)}</p><figure>`]);
  // A function's result is inserted as it is, while "$&" in a string would stand for the match.
  for (const [pattern, replacement] of edits) html = html.replace(pattern, () => replacement);
  return { "text/html": html, "text/plain": `${CHANGED_NOTE}\n${transcript}` };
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
