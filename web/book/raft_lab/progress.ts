/* Which missions the reader has completed, which is kept in the browser. */

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { createStore, keepValid } from "#lab/shared/store.ts";
import type { Note } from "./types.ts";

/** By the ID of a mission, the text of the note that completed it. */
type Done = Record<string, string>;

const store = createStore<Done>("localStorage", "raft missions", (stored) =>
  keepValid(stored, (text) => typeof text === "string"),
);

export type Progress = ReturnType<typeof useProgress>;

/**
 * Complete a mission when a note that names it appears among `notes`. Notes that were there already
 * don't count, or else the current run would undo a reset.
 */
export function useProgress(notes: Note[]) {
  const [done, setDone] = useState(store.read);
  const previous = useRef(notes);

  useLayoutEffect(() => {
    const completed: Done = {};
    for (const { mission, time, text } of notes) {
      if (!mission || done[mission]) continue;
      const isNew = !previous.current.some((old) => old.mission === mission && old.time === time);
      if (isNew) completed[mission] ??= text;
    }
    previous.current = notes;
    if (Object.keys(completed).length === 0) return;
    store.write({ ...store.read(), ...completed }); // Another tab may have completed others.
    setDone({ ...done, ...completed });
  }, [notes]);

  function reset() {
    store.write({});
    setDone({});
  }
  return { done, reset };
}
