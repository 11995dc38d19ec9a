import { h } from "#widgets/shared/dom.js";

/**
 * Render paragraphs with Markdown-style `code` and *emphasis*.
 * @type {(text: string) => any[]}
 */
export const renderProse = (text) =>
  text.split("\n\n").map((paragraph) =>
    h(
      "p",
      paragraph
        .split(/(`[^`]+`|\*[^*]+\*)/)
        .map((token) =>
          token.startsWith("`")
            ? h("code", token.slice(1, -1))
            : token.startsWith("*")
              ? h("em", token.slice(1, -1))
              : token,
        ),
    ),
  );
