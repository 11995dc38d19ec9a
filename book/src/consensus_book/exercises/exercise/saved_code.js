/* The reader's code for one exercise, and the earlier versions that it replaced, in localStorage. */

import { createStore } from "#widgets/shared/store.js";

/** @param {Record<string, any>} stored */
const sanitize = ({ text, property, backups }) => ({
  text: typeof text === "string" ? text : null,
  property: typeof property === "string" ? property : "",
  backups: Array.isArray(backups) ? backups.filter((code) => typeof code === "string") : [],
});

/**
 * @param {string} name
 * @param {string[]} provided the starter code followed by any templates, which need no backup
 */
export function openSavedCode(name, provided) {
  const store = createStore("localStorage", `exercise ${name}`, sanitize);
  const [starter] = provided;
  let stored = store.read();
  return {
    text: stored.text ?? starter,
    property: stored.property,
    /** Oldest first. */
    backups: [...stored.backups],
    /** @param {string | null} code */
    backUp(code) {
      if (code && !provided.includes(code) && !this.backups.includes(code)) this.backups.push(code);
    },
    /** Remove and return the newest backup. The current code goes last in line to be restored. */
    takeBackup() {
      const others = this.backups.filter((code) => code !== this.text);
      const newest = others.pop() ?? this.text;
      this.backups = provided.includes(this.text) ? others : [this.text, ...others];
      return newest;
    },
    /** Save, keeping whatever another tab has stored since. Return whether it worked. */
    save() {
      const latest = store.read();
      if (JSON.stringify(latest) !== JSON.stringify(stored))
        for (const code of [...latest.backups, latest.text]) this.backUp(code);
      const { property, backups } = this;
      const record = { text: this.text === starter ? null : this.text, property, backups };
      store.write(record);
      stored = store.read();
      return JSON.stringify(stored) === JSON.stringify(record);
    },
  };
}
