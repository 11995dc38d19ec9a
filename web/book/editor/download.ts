/*
 * Saves the editor's code as a file that runs by itself.
 *
 * Check lets code use whatever the starter code defines, so such a file has to include the starter
 * code. This reads the names from the text, because Download must work when Python doesn't.
 */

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

export function download(name: string, code: string) {
  const href = URL.createObjectURL(new Blob([code], { type: "text/x-python" }));
  const link = document.createElement("a");
  link.href = href;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_START_MS);
}
