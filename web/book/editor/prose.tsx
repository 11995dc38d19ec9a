/* Text for tasks, hints and solutions, in a small subset of Markdown. */

import type { ComponentChildren } from "preact";
import { classes } from "#lab/shared/values.ts";
import { Lines } from "#lab/ui/highlight.tsx";
import { Icon } from "#lab/ui/icons.tsx";
import { Text } from "#lab/ui/text.tsx";

/** A fenced block. The group is the code between the fences. */
const CODE_BLOCK = /^```\w*\n([^]*?)\n```$/m;
/** One of `code`, **strong**, *emphasis* and [text](https://address), with its delimiters. */
const INLINE_MARKUP = /(`[^`]+`|\*\*[^*]+\*\*|\*[^*]+\*|\[[^[\]]+\]\(https:[^)]+\))/;

/** Splitting at a pattern with one group puts the matches at the odd indexes. */
const isMatch = (index: number) => index % 2 === 1;

function renderMarkup(token: string) {
  if (token.startsWith("`")) return <code translate={false}>{token.slice(1, -1)}</code>;
  if (token.startsWith("**")) return <strong>{token.slice(2, -2)}</strong>;
  if (token.startsWith("*")) return <em>{token.slice(1, -1)}</em>;
  const [text, href] = token.slice(1, -1).split("](");
  return (
    <a href={href} target="_blank" rel="noopener">
      {text}
    </a>
  );
}

const renderInline = (text: string) =>
  text.split(INLINE_MARKUP).map((part, index) => (isMatch(index) ? renderMarkup(part) : part));

/** Render a paragraph, a list, or a paragraph followed by a list. */
function renderBlock(text: string) {
  const [paragraph, ...items] = text.split(/^- /m);
  const list = items.map((item) => (
    <li>
      <Text>{renderInline(item.trim())}</Text>
    </li>
  ));
  return (
    <>
      {paragraph && (
        <p>
          <Text>{renderInline(paragraph)}</Text>
        </p>
      )}
      {list.length > 0 && <ul>{list}</ul>}
    </>
  );
}

/** Paragraphs, lists and fenced code, with inline code, emphasis and HTTPS links. */
export const Prose = ({ text }: { text: string }) =>
  text.split(CODE_BLOCK).map((part, index) => {
    if (isMatch(index))
      return (
        <pre>
          <Lines source={part} />
        </pre>
      );
    return part.trim().split("\n\n").map(renderBlock);
  });

/** A section that is collapsed until its label is clicked. */
export const Disclosure = (props: {
  label: string;
  class?: string;
  children: ComponentChildren;
}) => (
  <details class={classes("cl-disclosure", props.class)}>
    <summary>
      <Icon name="right" />
      <Text>{props.label}</Text>
    </summary>
    {props.children}
  </details>
);
