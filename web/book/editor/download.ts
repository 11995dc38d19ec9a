/*
 * Saves the editor's code as a file that runs by itself.
 *
 * Check lets code use whatever the starter code defines, so such a file has to include the starter
 * code. This reads the names from the text, because Download must work when Python doesn't. The
 * playground's file ends with a call that repeats its check.
 */

import type { Settings } from "./versions.ts";

/**
 * Python's triple-quoted strings, one-line strings and comments. The opening quote of a one-line
 * f-string doesn't match, because its braces may use names. `[^]` is any character or a newline.
 */
const STRINGS_AND_COMMENTS = /"""[^]*?"""|'''[^]*?'''|(?<![fF])"[^"\n]*"|(?<![fF])'[^'\n]*'|#.*/g;
const FUTURE_IMPORTS = /^from __future__ import .*\n/gm;
/** Top-level statements. The first group of each has the names that it binds. */
const BINDINGS = [
  /^(?:class|def) +(\w+)/gm, // class A, def f
  /^(?:from +\S+ +)?import +(\([^)]*\)|.*)/gm, // import a, from m import (a, b)
  /^(\w[\w, ]*)(?::.*)?=/gm, // `a = 1`, `a, b = pair` or `a: int = 1`
];
/** The first part of `import x as y`, which binds only y. */
const RENAMED = /[\w.]+ +as /g;

const CHECK_START = `


# Run this file to repeat the editor's check. The editor itself uses its menus, and skips this.
if __name__ == "__main__":
    from consensus_book.exercises import check_playground

    outcome = check_playground(
        globals(),
`;
/** What follows that: the indented options, and the end of the call. */
const CHECK_REST = /^(?: {8}.*\n)+ {4}\)\n {4}print\(outcome\)(?:\n?$|(?=\n\S|\n\n))/;

const DOWNLOAD_START_MS = 1000; // The URL must last until the browser has read it.

const stripText = (code: string) => code.replace(STRINGS_AND_COMMENTS, "");

/** Return the words that aren't attributes. */
const listNames = (code: string): string[] => code.match(/(?<![\w.])\w+/g) ?? [];

/** Return the names that top-level statements bind. */
function listDefinitions(code: string) {
  const statements = BINDINGS.flatMap((pattern) => [...code.matchAll(pattern)]);
  return statements.flatMap(([, targets]) => listNames(targets.replace(RENAMED, "")));
}

/** Return some code, after the `context` that it builds on if it uses a name from there. */
export function addContext(code: string, context: string) {
  const used = listNames(stripText(code));
  const defined = listDefinitions(stripText(code));
  const isMissing = (name: string) => used.includes(name) && !defined.includes(name);
  if (!listDefinitions(stripText(context)).some(isMissing)) return code;
  const futureImports = code.match(FUTURE_IMPORTS) ?? []; // Python allows these only at the top.
  return [
    ...futureImports,
    `# The book's code, which yours builds on.\n${context.trimEnd()}\n\n`,
    `# Your code.\n${code.replace(FUTURE_IMPORTS, "")}`,
  ].join("\n");
}

/** Return the playground's code with its check, in place of one that was pasted in with the code. */
export function addCheck(code: string, menus: Settings, property: string, seconds: unknown) {
  // These strings and numbers are the same in JSON and in Python.
  const items = Object.entries(menus).map(
    ([name, value]) => `            "${name}": ${JSON.stringify(value)},\n`,
  );
  const options = [
    `        menus={\n${items.join("")}        },\n`,
    `        custom_property=${JSON.stringify(property)},\n`,
    `        seconds=${seconds},\n`,
  ];
  return `${removeCheck(code)}${CHECK_START}${options.join("")}    )\n    print(outcome)\n`;
}

/** Return some code without the check that `addCheck` added, unless the reader has added to it. */
function removeCheck(code: string) {
  const start = code.indexOf(CHECK_START);
  const rest = code.slice(start + CHECK_START.length);
  if (start < 0 || !CHECK_REST.test(rest)) return code;
  return code.slice(0, start) + rest.replace(CHECK_REST, "");
}

export function download(name: string, code: string) {
  const href = URL.createObjectURL(new Blob([code], { type: "text/x-python" }));
  const link = document.createElement("a");
  link.href = href;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_START_MS);
}
