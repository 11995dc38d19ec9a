/*
 * Links to an event in Explore, and what they share with links to a figure (figure/links.ts).
 *
 * A link names a recorded run, and holds any other as deflated, base64url JSON: a protocol's name
 * and events, but no code. Python replays that before it is shown.
 *
 *     run=ID&seed=7&branch=2&step=5    a run that came with the page; branches count from 1
 *     run=ID&step=5&data=1.eJy...      any other run; "1." is the version of the encoding
 *
 * hosts/links.ts puts the query in the URL's fragment, and finds the widget that it is for.
 */

import type { RunJson, Scene } from "../scene/types.ts";
import { pack } from "../shared/compression.ts";
import { isRecord } from "../shared/store.ts";
import { clamp, getErrorMessage } from "../shared/values.ts";
import type { Tasks } from "../ui/tasks.ts";
import type { Session } from "./session.ts";

const VERSION = "1.";
const MAX_LINK_LENGTH = 20_000; // characters
const MAX_BYTES = 1_000_000; // guards against decompression bombs
const MAX_DEPTH = 41; // Deeper JSON could overflow Python's stack.

const getSeedId = (branches: Scene[], index: number) => String(branches[0].seed ?? index);

/** Return the query for step k of a session's current run. */
export async function createQuery(session: Session, k: number) {
  const { seed, branch } = session.location.value;
  const run = session.entry.id;
  if (!session.isRecorded)
    return new URLSearchParams({ run, step: `${k}`, data: await encode(session.run.value.run) });
  const location = { seed: getSeedId(session.branches.value, seed), branch: `${branch + 1}` };
  return new URLSearchParams({ run, ...location, step: `${k}` });
}

/** Return the recorded run and the step that a query names, or the nearest that exist. */
export function readQuery(query: URLSearchParams, seeds: Scene[][]) {
  const getInteger = (name: string) => Math.trunc(Number(query.get(name))) || 0;
  const named = seeds.findIndex((branches, i) => getSeedId(branches, i) === query.get("seed"));
  const seed = named < 0 ? 0 : named;
  const branch = clamp(getInteger("branch") - 1, 0, seeds[seed].length - 1);
  return { location: { seed, branch }, k: getInteger("step"), data: query.get("data") };
}

/** Copy a link and show `confirmation`, or show the link if the browser won't copy it. */
export async function copyLink(tasks: Tasks, create: () => Promise<string>, confirmation: string) {
  let link = "";
  try {
    link = await create();
    await navigator.clipboard.writeText(link);
    tasks.notify(confirmation);
  } catch (error) {
    tasks.warn(link ? `Copy this link: ${link}` : getErrorMessage(error));
  }
}

/** Decode a link's run and pass it to `open`. An error from either says that the link failed. */
export async function openLinkedRun(data: string, open: (run: RunJson) => Promise<void>) {
  try {
    await open(await decode(data));
  } catch (error) {
    const message = `This link cannot be opened: ${getErrorMessage(error)}`;
    // `again` says that a second try may work, and makes the notice offer one.
    throw Object.assign(new Error(message), { again: Object(error).again });
  }
}

const pipe = (bytes: BlobPart, stream: CompressionStream | DecompressionStream) =>
  new Blob([bytes]).stream().pipeThrough(stream);

/** Encode a run as text for a link. */
export async function encode(run: RunJson) {
  const base64 = await pack(run);
  const text = VERSION + base64.replace(/=+$/, "").replaceAll("+", "-").replaceAll("/", "_");
  if (text.length > MAX_LINK_LENGTH)
    throw new Error("This run is too long for a link. In a notebook, save it with to_html.");
  return text;
}

/** Decode a run. The compression's checksum detects a truncated or corrupted link. */
export async function decode(text: string): Promise<RunJson> {
  if (/^\d+\./.test(text) && !text.startsWith(VERSION))
    throw new Error("it is from another version of the book.");
  if (text.length > MAX_LINK_LENGTH) throw new Error("it is too long.");
  const run = await inflate(text)
    .then(JSON.parse)
    .catch(() => null);
  if (!text.startsWith(VERSION) || !isRecord(run))
    throw new Error("it is damaged. Check that you copied all of it.");
  if (isDeeperThan(run, MAX_DEPTH)) throw new Error("its data is nested too deeply.");
  return run;
}

async function inflate(text: string) {
  const binary = atob(text.slice(VERSION.length).replaceAll("-", "+").replaceAll("_", "/"));
  const bytes = Uint8Array.from(binary, (char) => char.charCodeAt(0));
  let size = 0;
  const limit = new TransformStream({
    transform(chunk, controller) {
      size += chunk.length;
      if (size > MAX_BYTES) throw new RangeError("The run is too large.");
      controller.enqueue(chunk);
    },
  });
  const stream = pipe(bytes, new DecompressionStream("deflate")).pipeThrough(limit);
  return new TextDecoder("utf-8", { fatal: true }).decode(await new Response(stream).arrayBuffer());
}

function isDeeperThan(value: unknown, depth: number): boolean {
  if (!(value instanceof Object)) return false;
  return depth === 0 || Object.values(value).some((part) => isDeeperThan(part, depth - 1));
}
