/* Shortens printed records, so that a picture names their fields only once. */

import type { Scene } from "./types.ts";

const FIELD_NAME = /(?:(\p{IDC}+)\(|, )(\p{IDC}+)=/gu;

/**
 * Return a function that leaves out the field names of each kind of record that it has seen before.
 * It keeps "Lease(holder=3, token=2)", and then returns "Lease(3, 2)".
 */
export function createAbbreviator({ records = {} }: Pick<Scene, "records">) {
  const fieldsByKind = new Map(Object.entries(records));
  const seen = new Set<string>();
  return (text: string) => {
    const awaited: { name: string; isKept: boolean }[] = []; // The next field is the last.
    return text.replace(FIELD_NAME, (match, kind: string | undefined, name: string) => {
      const fields = fieldsByKind.get(kind ?? "");
      if (fields?.[0] === name) {
        const isKept = !seen.has(kind!);
        seen.add(kind!);
        awaited.push(...fields.toReversed().map((name) => ({ name, isKept })));
      } else if (kind || awaited.at(-1)?.name !== name) {
        return match; // It is part of a string.
      }
      return awaited.pop()!.isKept ? match : match.slice(0, -`${name}=`.length);
    });
  };
}
