/* Highlights Python in the same way as the book's listings and the editor. */

const KEYWORDS =
  "and as assert async await break case class continue def del elif else except finally for from " +
  "global if import in is lambda match nonlocal not or pass raise return try while with yield";
const COMMENT = /#.*/;
const STRING = /(?:\b[bfr])?(?:"""[^]*?(?:"""|$)|"(?:\\.|[^"\\\n])*"|'(?:\\.|[^'\\\n])*')/;
const KEYWORD = new RegExp(`\\b(?:${KEYWORDS.replaceAll(" ", "|")})\\b`);
const TOKENS = new RegExp(`(${COMMENT.source})|(${STRING.source})|(${KEYWORD.source})`);
const CLASSES = ["", "cl-comment", "cl-string", "cl-keyword"]; // plain text, then each group

/** Split Python source into text and colored elements. */
export const highlight = (source: string) =>
  source
    .split(TOKENS)
    .map((part = "", i) => (part && i % 4 ? <span class={CLASSES[i % 4]}>{part}</span> : part));
