/*
 * Saves the editor's code as a file that runs by itself.
 *
 * Check lets code use whatever the starter code defines, so such a file has to include the starter
 * code. This reads the names from the text, because Download must work when Python doesn't.
 */

const STRINGS_AND_COMMENTS = /"""[^]*?"""|'''[^]*?'''|(?<![fF])"[^"\n]*"|(?<![fF])'[^'\n]*'|#.*/g;
const FUTURE_IMPORTS = /^from __future__ import .*\n/gm;
/** Top-level statements. The first group of each has the names that it binds. */
const BINDINGS = [
  /^(?:class|def) +(\w+)/gm,
  /^(?:from +\S+ +)?import +(\([^)]*\)|.*)/gm,
  /^(\w[\w, ]*)(?::.*)?=/gm,
];
const RENAMED = /[\w.]+ +as /g;

const stripText = (code: string) => code.replace(STRINGS_AND_COMMENTS, "");

/** Return the words that aren't attributes. */
const listNames = (code: string): string[] => code.match(/(?<![\w.])\w+/g) ?? [];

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
  return [
    ...(code.match(FUTURE_IMPORTS) ?? []), // Python allows these only at the top.
    `# The book's code, which yours builds on.\n${context.trimEnd()}\n\n`,
    `# Your code.\n${code.replace(FUTURE_IMPORTS, "")}`,
  ].join("\n");
}

export function download(name: string, code: string) {
  const href = URL.createObjectURL(new Blob([code], { type: "text/x-python" }));
  Object.assign(document.createElement("a"), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 1000);
}
