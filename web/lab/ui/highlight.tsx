/* Highlights Python in the same way as the book's listings and the editor. */

import type { ComponentChild } from "preact";

const KEYWORDS =
  "and as assert async await break case class continue def del elif else except finally for from " +
  "global if import in is lambda match nonlocal not or pass raise return try while with yield";
const COMMENT = /#.*/;
/**
 * An optional prefix, and then a triple-quoted string, which may be unfinished, or a string on one
 * line in either kind of quotes. `[^]` matches any character, including a newline.
 */
const STRING = /(?:\b[bfr])?(?:"""[^]*?(?:"""|$)|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')/;
const KEYWORD = new RegExp(`\\b(?:${KEYWORDS.replaceAll(" ", "|")})\\b`);
const TOKENS = new RegExp(`(${COMMENT.source})|(${STRING.source})|(${KEYWORD.source})`);
/**
 * Splitting by `TOKENS` gives plain text, then each of its three groups, and so on in turn. The
 * groups that didn't match are undefined, so `x # y` gives "x ", "# y", undefined, undefined, "".
 * An item's index modulo 4 therefore says what it is.
 */
const CLASSES = ["", "cl-comment", "cl-string", "cl-keyword"];
/** The start of a line: a diff's mark, if it has one, and the spaces. */
const INDENT = /^[-+]? */gm;

/**
 * Let a line break after a call's opening parenthesis, instead of in the middle of a name. So
 * `send(x)` may break before the `x`, but `send()` stays whole.
 */
const allowBreaks = (text: string) =>
  text.split(/(?<=\w\()(?!\))/).map((part, i) => [i > 0 && <wbr />, part]);

/** Split Python source into lines of text and colored elements. */
export function highlight(source: string) {
  const lines: ComponentChild[][] = [[]];
  for (const [i, token = ""] of source.split(TOKENS).entries()) {
    const className = CLASSES[i % CLASSES.length];
    for (const [row, text] of token.split("\n").entries()) {
      if (row > 0) lines.push([]);
      if (!text) continue;
      lines.at(-1)!.push(className ? <span class={className}>{text}</span> : allowBreaks(text));
    }
  }
  return lines;
}

/** Python source or the lines of a diff, for a `pre`. Long lines wrap with a hanging indent. */
export function Lines({ source }: { source: string }) {
  const indents = source.split("\n").map((text) => text.match(INDENT)![0]);
  return highlight(source.replace(INDENT, "")).map((line, i) => (
    <span class="line" data-mark={indents[i][0]} style={{ "--indent": indents[i].length }}>
      <span class="cl-indent">{indents[i]}</span>
      {line}
      {"\n"}
    </span>
  ));
}
