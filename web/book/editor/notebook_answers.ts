/*
 * Keeps the reader's answers in a notebook's metadata, so that they travel with the file:
 *
 *     "consensus_lab": {"version": 1, "answers": {"tie_break": {"code": "class ..."}}}
 *
 * An answer's name is that of its exercise, listing or playground, followed by a space and the name
 * of its template unless that is the first. consensus_book.grade reads the same format.
 *
 * Until the notebook is saved, the browser also keeps each edit with its *base*, the answer that the
 * file has. If the notebook is next opened with that same answer, the edit is *recovered*.
 */

import { createStore, isRecord } from "#lab/shared/store.ts";
import type { Notebook } from "#lab/ui/services.ts";
import { formatSettings, hasSettings, parseSettings, type Settings } from "./versions.ts";

const METADATA_KEY = "consensus_lab";
const VERSION = 1;

export interface Answer {
  /** Missing if the reader has only entered a property or changed the settings. */
  code?: string;
  /** The playground's custom property. */
  property?: string;
  settings?: Settings;
}

interface Metadata {
  version: number;
  answers: Record<string, unknown>;
  /** The values that an answer has replaced because they couldn't be read. */
  unreadable?: unknown;
}

export type Answers = ReturnType<typeof createAnswers>;

const isReadable = (value: unknown): value is Metadata =>
  isRecord(value) && value.version === VERSION && isRecord(value.answers);

const isFromLaterRelease = (value: unknown) =>
  isRecord(value) && Number.isInteger(value.version) && value.version > VERSION;

const isSame = (a?: Answer, b?: Answer) =>
  a?.code === b?.code &&
  a?.property === b?.property &&
  formatSettings(a?.settings) === formatSettings(b?.settings);

/** Return an answer, or nothing if the value is missing or damaged. */
function parseAnswer(value: unknown): Answer | undefined {
  if (!isRecord(value)) return;
  const { code, property } = value;
  if ([code, property].some((text) => text !== undefined && typeof text !== "string")) return;
  const settings = parseSettings(value.settings);
  if (code === undefined && !property && !hasSettings(settings)) return;
  return {
    code: code?.replace(/\r\n?/g, "\n"), // The editor would take other line endings for an edit.
    property: property || undefined,
    settings: hasSettings(settings) ? settings : undefined,
  };
}

const findAnswer = (metadata: unknown, name: string) =>
  isReadable(metadata) ? parseAnswer(metadata.answers[name]) : undefined;

/** Return a copy of the metadata in which an answer is replaced or removed. Nothing else is lost. */
function replaceAnswer(old: unknown, name: string, answer?: Answer): Metadata {
  let metadata: Metadata = { version: VERSION, answers: {} };
  if (isReadable(old)) metadata = old;
  else if (old !== undefined) metadata.unreadable = [old];

  const { [name]: replaced, ...answers } = metadata.answers;
  if (replaced !== undefined && !parseAnswer(replaced)) {
    const unreadable = [metadata.unreadable ?? [], { [name]: replaced }].flat();
    metadata = { ...metadata, unreadable };
  }
  if (answer) answers[name] = JSON.parse(JSON.stringify(answer)); // without its undefined fields
  return { ...metadata, answers };
}

function createAnswers(notebook: Notebook, onChange: () => void) {
  const readMetadata = () => notebook.getMetadata(METADATA_KEY);
  const getStored = (name: string) => findAnswer(readMetadata(), name);
  const openUnsaved = () =>
    createStore("localStorage", `notebook ${notebook.getPath()}`, (all) => all);
  /** The metadata that the file has. */
  let inFile = readMetadata();
  /** The answers that have changed since the file was read. */
  const edited = new Set<string>();
  const recovered = new Map<string, Answer>();
  let isStoring = false;
  let hasSaveFailed = false;

  for (const [name, edit] of Object.entries(openUnsaved().read())) {
    const base = parseAnswer(edit?.base);
    const answer = parseAnswer(edit?.answer);
    if (base && answer && isSame(base, getStored(name))) recovered.set(name, answer);
  }

  /** Keep an answer in the browser for as long as the file has a different one. */
  function rememberUnsaved(name: string) {
    const store = openUnsaved();
    const { [name]: previous, ...edits } = store.read();
    const base = findAnswer(inFile, name);
    const answer = getStored(name);
    const isUnsaved = base && answer && !isSame(base, answer);
    if (isUnsaved) edits[name] = { base, answer };
    if (isUnsaved || previous) store.write(edits);
  }

  function setSaveFailed(hasFailed: boolean) {
    if (hasFailed === hasSaveFailed) return;
    hasSaveFailed = hasFailed;
    onChange();
  }

  notebook.onWrite((metadata) => {
    // After a conflict, a save can end by reading the file instead, which empties `edited`.
    if (edited.size) inFile = metadata[METADATA_KEY];
    edited.forEach(rememberUnsaved);
    setSaveFailed(false);
  });
  notebook.onWriteFailure(() => setSaveFailed(true));
  notebook.onMetadataChange((key) => {
    if (key !== METADATA_KEY || isStoring) return;
    inFile = readMetadata(); // The file has been read again.
    for (const name of [...edited, ...recovered.keys()]) rememberUnsaved(name); // Forget them.
    edited.clear();
    recovered.clear();
    onChange();
  });

  return {
    getStored,
    getRecovered: (name: string) => recovered.get(name),
    /** Whether the last save failed, and the file lacks an answer as it is now. */
    hasFailedToSave: (name: string) =>
      hasSaveFailed && !isSame(getStored(name), findAnswer(inFile, name)),
    /** Whether a later release has written the answers, in a form that this one must leave alone. */
    isLocked: () => isFromLaterRelease(readMetadata()),
    /** Put an answer in the notebook, or remove it. */
    store(name: string, value: Answer) {
      const answer = parseAnswer(value);
      const wasRecovered = recovered.delete(name);
      if (!isSame(answer, getStored(name))) {
        isStoring = true;
        notebook.setMetadata(METADATA_KEY, replaceAnswer(readMetadata(), name, answer));
        isStoring = false;
      } else if (!wasRecovered) return;
      edited.add(name);
      rememberUnsaved(name);
      onChange();
    },
  };
}

/**
 * Return a notebook's answers. Each widget has its own copy of this module, so they share one object
 * through the notebook. Only the first caller's `onChange` is called, so it must tell the others.
 */
export function openAnswers(notebook: Notebook & { answers?: Answers }, onChange: () => void) {
  notebook.answers ??= createAnswers(notebook, onChange);
  return notebook.answers;
}
