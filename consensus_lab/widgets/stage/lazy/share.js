/*
 * Encodes runs for links as deflated, base64url JSON. A run contains a protocol name and events
 * but no code, and Python replays it before it is shown. The Adler-32 checksum detects truncated
 * or corrupted links.
 */

const VERSION = "1.";
const MAX_LINK_LENGTH = 20_000; // characters
const MAX_DEPTH = 41; // deeper JSON could overflow the parser's stack
const MAX_BYTES = 1_000_000; // guards against decompression bombs
const FALLBACK_NOTICE = " Showing the original run instead.";
const DAMAGED = "This link is damaged. Check that you copied all of it.";
const TOO_LONG = "This run is too long for a link. Download it as JSON and share the file instead.";

class NestingError extends Error {
  message = "This link cannot be opened: its data is nested too deeply.";
}

/**
 * @param {BlobPart} bytes
 * @param {CompressionStream | DecompressionStream} stream
 */
const pipe = (bytes, stream) => new Blob([bytes]).stream().pipeThrough(stream);

/**
 * @param {object} data
 * @param {string} [tooLong] the error message if the link would be too long
 */
export async function encode(data, tooLong = TOO_LONG) {
  const bytes = new Uint8Array(
    await new Response(pipe(JSON.stringify(data), new CompressionStream("deflate"))).arrayBuffer(),
  );
  const raw = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""));
  const text = VERSION + raw.replace(/=+$/, "").replaceAll("+", "-").replaceAll("/", "_");
  if (text.length > MAX_LINK_LENGTH) throw new Error(tooLong);
  return text;
}

/*
 * Resizes the iframe to the height that embed.js reports. On sites that strip scripts, the iframe
 * keeps its initial height.
 */
const RESIZE_SCRIPT =
  "{ const frame = document.currentScript.previousElementSibling; " +
  'addEventListener("message", ({ source, data }) => { ' +
  "if (source === frame.contentWindow) frame.height = data.height; }); }";

/**
 * Return the HTML snippet that embeds a run in another page.
 *
 * @param {Location} page
 * @param {string} fragment
 * @param {string} title
 * @param {number} height in pixels
 */
export function buildEmbedHtml({ origin, pathname }, fragment, title, height) {
  /** @param {string} text */
  const escapeHtml = (text) => text.replace(/[&"<>]/g, (char) => `&#${char.charCodeAt(0)};`);
  const url = escapeHtml(`${origin === "null" ? "file://" : origin}${pathname}?embed=1${fragment}`);
  const attributes = `width="100%" height="${Math.ceil(height) + 60}" style="border: 0"`;
  return `<iframe src="${url}" title="${escapeHtml(title)}" ${attributes} allowfullscreen></iframe><script>${RESIZE_SCRIPT}</script>`;
}

/**
 * @param {string} text
 * @param {string} [fallbackNotice] a sentence appended to error messages
 */
export async function decode(text, fallbackNotice = FALLBACK_NOTICE) {
  if (!/^\d+\./.test(text)) throw new Error(DAMAGED + fallbackNotice);
  if (!text.startsWith(VERSION))
    throw new Error(`This link is from another version of the book.${fallbackNotice}`);
  if (text.length > MAX_LINK_LENGTH) throw new Error(`This link is too long.${fallbackNotice}`);
  try {
    const raw = atob(text.slice(VERSION.length).replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = Uint8Array.from(raw, (char) => char.charCodeAt(0));
    return parse(await inflate(bytes));
  } catch (error) {
    throw new Error((error instanceof NestingError ? error.message : DAMAGED) + fallbackNotice);
  }
}
/** @param {Uint8Array<ArrayBuffer>} bytes */
async function inflate(bytes) {
  const decoder = new TextDecoder("utf-8", { fatal: true });
  const reader = pipe(bytes, new DecompressionStream("deflate")).getReader();
  let text = "";
  let size = 0;
  for (;;) {
    const { done, value } = await reader.read();
    if (done) return text + decoder.decode();
    size += value.length;
    if (size > MAX_BYTES) {
      reader.cancel();
      throw new Error("too large");
    }
    text += decoder.decode(value, { stream: true });
  }
}

/**
 * Read a run from an uploaded file.
 *
 * @param {File} file
 */
export async function read(file) {
  if (file.size > MAX_BYTES) throw new Error("This file is too large for a run.");
  try {
    return parse(await file.text());
  } catch {
    throw new Error("This file is not a saved run. Choose one downloaded with Share > JSON.");
  }
}
/**
 * Return the maximum nesting depth of JSON text, without recursion.
 *
 * @param {string} text
 */
export function nestingDepth(text) {
  let maxDepth = 0;
  let depth = 0;
  let inString = false;
  for (let i = 0; i < text.length; i++) {
    const char = text[i];
    if (inString && char === "\\") i++;
    else if (char === '"') inString = !inString;
    else if (inString) continue;
    else if (char === "[" || char === "{") maxDepth = Math.max(maxDepth, ++depth);
    else if (char === "]" || char === "}") depth--;
  }
  return maxDepth;
}

/** @param {string} text */
function parse(text) {
  if (nestingDepth(text) > MAX_DEPTH) throw new NestingError();
  const run = JSON.parse(text);
  if (run?.constructor !== Object) throw new Error("expected a JSON object");
  return run;
}

/** @typedef {{ seed: number, branch: number, step: number, isIdentical: boolean }} BranchMatch */

/**
 * Find the branch that shares the longest prefix with a run, if any.
 *
 * @param {Scene[][]} seeds
 * @param {RunJson} run
 * @returns {BranchMatch | undefined}
 */
function findClosestBranch(seeds, run) {
  /**
   * @param {unknown} a
   * @param {unknown} b
   */
  const isEqual = (a, b) => JSON.stringify(a) === JSON.stringify(b);
  const events = Array.isArray(run.events) ? run.events : [];
  /** @type {BranchMatch[]} */
  const matches = seeds.flatMap((branches, seed) =>
    branches.flatMap(({ run: other }, branch) => {
      const otherEvents = other?.events;
      if (!Array.isArray(otherEvents) || !isEqual(other.system, run.system)) return [];
      const mismatch = events.findIndex((event, j) => !isEqual(event, otherEvents[j]));
      const step = mismatch < 0 ? events.length : mismatch;
      const isPastStart = events[step - 1]?.[1] > 0; // all seeds share the events at time 0
      const isIdentical = step === events.length && step === otherEvents.length;
      return isPastStart ? [{ seed, branch, step, isIdentical }] : [];
    }),
  );
  const max = Math.max(...matches.map(({ step }) => step));
  return matches.find(({ step }) => step === max);
}

/**
 * Show an external run as a fork of the closest existing branch. Unless the two are identical,
 * show the existing branch while Python validates the run.
 *
 * @param {RunJson} run
 * @param {Seed[]} seeds
 * @param {number} k
 * @param {Stage["load"]} load
 * @param {(run: RunJson, onScene: (scene: Scene) => void) => void} replay
 */
export function importRun(run, seeds, k, load, replay) {
  const match = findClosestBranch(
    seeds.map(({ branches }) => branches),
    run,
  );
  const fork = match && { branch: match.branch, step: match.step };
  if (match)
    load(
      { seed: match.seed, branch: match.branch },
      { k: match.isIdentical ? k : Math.min(k, match.step) },
    );
  if (match?.isIdentical) return;
  replay(run, (scene) => {
    const seed = match ? match.seed : seeds.push({ branches: [], recordedCount: 0 }) - 1;
    const { branches } = seeds[seed];
    load({ seed, branch: branches.push({ ...scene, ...(fork && { fork }) }) - 1 }, { k });
  });
}
