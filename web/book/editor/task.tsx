/* An exercise's title and task, with the list of what Check verifies. */

import { Icon } from "#lab/ui/icons.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { ModelProps } from "./model.ts";
import { Prose } from "./prose.tsx";

export const BoundsList = ({ bounds = [] }: { bounds?: string[] }) => (
  <ul>
    {bounds.map((text) => (
      <li>
        <Text>{text}</Text>
      </li>
    ))}
  </ul>
);

export const Task = ({ model: { payload, draft } }: ModelProps) => (
  <>
    <header class="cl-head">
      <h3 class="cl-title">
        <Text>{payload.title}</Text>
      </h3>
      {draft.value.hasPassed.value && (
        <span class="cl-passed">
          <Icon name="check" />
          <Text>Passed</Text>
        </span>
      )}
    </header>
    <div class="cl-prose">
      <Prose text={payload.task} />
      <details class="cl-bounds">
        <summary>
          <Text>What is checked</Text>
        </summary>
        <p>
          <Text>
            Check grades the last protocol in your code, so keep earlier attempts above it.
          </Text>
        </p>
        <BoundsList bounds={payload.bounds} />
      </details>
    </div>
  </>
);
