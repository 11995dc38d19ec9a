/* A link from a widget to a page of the book, on the site or in Jupyter. */

import type { ComponentChildren } from "preact";
import { useServices } from "#lab/ui/services.ts";
import { Text } from "#lab/ui/text.tsx";

/** The groups are a page's path, and the suffix of its source file. */
const SOURCE_FILE = /^(.*?)(?:\.(md|ipynb))?$/;

interface Props {
  title: string;
  /** The page's source file, relative to this one. Without a suffix, it is a Markdown file. */
  file: string;
  /** The ID of a section on the site. */
  section?: string;
  class?: string;
  /** What to show where there can be no link. */
  fallback?: ComponentChildren;
}

/** It opens in another tab. A notebook's files have addresses only if the notebook itself has one. */
export function PageLink({ title, file, section, fallback, ...props }: Props) {
  const { isNotebook } = useServices();
  if (isNotebook && !location.pathname.endsWith(".ipynb")) return fallback;
  const [, path, suffix = "md"] = SOURCE_FILE.exec(file)!;
  const fragment = section ? `#${section}` : "";
  const href = isNotebook ? `./${path}.${suffix}` : `./${path}.html${fragment}`;
  return (
    <a class={props.class} href={href} target="_blank">
      <Text>{title}</Text>
    </a>
  );
}
