/*
 * Links that contain the reader's code and settings. Shared code never runs until the recipient
 * presses Check.
 */

import { getErrorMessage } from "#widgets/shared/values.js";

const MAX_CODE_LENGTH = 20_000;
const MAX_PROPERTY_LENGTH = 1_000;
const TOO_LONG = "This protocol is too long for a link: send it as a file.";

/** @typedef {{ name: string, choices: unknown[] }} Setting */
/**
 * The index of the selected choice for each setting.
 * @typedef {Record<string, number>} System
 */
/**
 * A run and the step to open it at.
 * @typedef {{ run: RunJson, step: number }} SharedRun
 */
/** @typedef {{ code: string, property?: string, system: System, shown?: SharedRun }} SharedProtocol */

/**
 * Encode a protocol for a URL fragment. Throw if it is too long.
 * @param {Pick<Modules["share"], "encode">} share
 * @param {SharedProtocol} protocol
 */
export function encodeProtocol({ encode }, protocol) {
  if (protocol.code.length > MAX_CODE_LENGTH) throw new Error(TOO_LONG);
  return encode({ own: protocol }, TOO_LONG);
}

/**
 * Decode and validate a shared protocol, ignoring unknown settings.
 * @param {Pick<Modules["share"], "decode">} share
 * @param {string} text
 * @param {Setting[]} settings
 * @returns {Promise<SharedProtocol>}
 */
export async function decodeProtocol({ decode }, text, settings) {
  const { own: protocol } = /** @type {{ own?: any }} */ (
    await decode(text, " Your code is unchanged.")
  );
  const code = protocol?.code;
  if (typeof code !== "string" || code.length > MAX_CODE_LENGTH)
    throw new Error("This link does not contain a protocol. Your code is unchanged.");
  /** @type {Record<string, number>} */
  const system = {};
  for (const { name, choices } of settings) {
    const index = protocol.system?.[name];
    if (Number.isInteger(index) && index in choices) system[name] = index;
  }
  const property =
    typeof protocol.property === "string" ? protocol.property.slice(0, MAX_PROPERTY_LENGTH) : "";
  const { run, step } = protocol.shown ?? {};
  const sharedRun = run?.constructor === Object && { run, step: Math.trunc(Number(step)) || 0 };
  return { code, property, system, ...(sharedRun && { shown: sharedRun }) };
}

/**
 * Load shared code from the URL, and copy a link when `linkButton` is pressed.
 * @param {{
 *   element: HTMLElement,
 *   load: Load,
 *   linkButton: HTMLButtonElement,
 *   systemFields: (Setting & { input: any })[],
 *   note: HTMLElement,
 *   state: { text: string, property?: string },
 *   replace: (text: string, shared: { property: string }) => void,
 * }} exercise
 */
export function createShareLinks({
  element,
  load,
  linkButton,
  systemFields,
  note,
  state,
  replace,
}) {
  /** @param {string} text */
  const setStatus = (text) => (note.textContent = text);
  /**
   * The link's run, shown once its code has been checked.
   * @type {(SharedRun & { code: string }) | null}
   */
  let pendingRun = null;

  /** @param {SharedRun} [sharedRun] */
  async function buildFragment(sharedRun) {
    const system = Object.fromEntries(systemFields.map(({ name, input }) => [name, +input.value]));
    const protocol = { code: state.text, property: state.property, system, shown: sharedRun };
    return `#own=${await encodeProtocol(await load("share"), protocol)}`;
  }
  async function copyLink() {
    try {
      history.replaceState(history.state, "", await buildFragment());
      await navigator.clipboard.writeText(location.href).then(
        () => setStatus("Copied a link to your code."),
        () => setStatus("The link with your code is in the address bar."),
      );
    } catch (error) {
      setStatus(getErrorMessage(error));
    }
  }
  /**
   * Prepend the link's run, if any, to the runs from a check.
   * @param {StagePayload} payload
   * @param {string} code
   * @param {SendRequest} request
   * @returns {Promise<StagePayload>}
   */
  async function addSharedRun(payload, code, request) {
    if (pendingRun?.code !== code) return payload;
    const { run, step } = pendingRun;
    const { scene, error } = await request({ type: "open", run });
    if (!scene) {
      setStatus(`Could not show the shared run: ${error}`);
      return payload;
    }
    const entry = { id: "brought", title: "Shared run", seeds: [[scene]] };
    return {
      ...payload,
      open: { step: Math.min(Math.max(step, 0), scene.steps.length) },
      entries: [entry, ...payload.entries],
    };
  }
  async function loadFromUrl() {
    const text = new URLSearchParams(location.hash.slice(1)).get("own");
    if (text === null) return;
    element.scrollIntoView({ block: "start" });
    try {
      const {
        code,
        property = "",
        system,
        shown: sharedRun,
      } = await decodeProtocol(await load("share"), text, systemFields);
      pendingRun = sharedRun ? { ...sharedRun, code } : null;
      for (const { name, input } of systemFields) if (name in system) input.value = system[name];
      if (code !== state.text || property !== (state.property ?? "")) replace(code, { property });
    } catch (error) {
      setStatus(getErrorMessage(error));
    }
  }
  linkButton.addEventListener("click", copyLink);
  window.addEventListener("hashchange", loadFromUrl);
  loadFromUrl();
  return {
    addSharedRun,
    /** @type {LinkTo} */
    linkTo: (run, step) => buildFragment({ run, step }),
    destroy: () => window.removeEventListener("hashchange", loadFromUrl),
  };
}
