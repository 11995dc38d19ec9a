/* The collapsed section with a draft's whole code and its search, which the reader can rerun. */

import { useState } from "preact/hooks";
import { pluralize } from "#lab/shared/text.ts";
import { Button } from "#lab/ui/controls.tsx";
import { Icon, SignIcon } from "#lab/ui/icons.tsx";
import { Notice } from "#lab/ui/notice.tsx";
import { useTasks } from "#lab/ui/tasks.ts";
import { Code } from "./code.tsx";
import { type DraftSummary, type SearchResult, VERDICTS } from "./payload.ts";

export const Details = (props: { draft: DraftSummary; code: string; isRevealed: boolean }) => (
  <details class="cl-details">
    <summary>{props.isRevealed ? "Code and search details" : "More code"}</summary>
    {props.isRevealed && <Search {...props.draft} />}
    <Code code={props.code} label={`Code: ${props.draft.title}`} />
  </details>
);

function Search({ name, checked, found }: DraftSummary) {
  const tasks = useTasks();
  const [result, setResult] = useState("");
  const rerun = () =>
    tasks.run("search", "run the search", async (ask) => {
      setResult("");
      const start = performance.now();
      const { draft } = await ask<{ draft: SearchResult }>({ type: "draft", name });
      const seconds = ((performance.now() - start) / 1000).toFixed(1);
      const isSame =
        draft.kind === found.kind &&
        draft.configurations === found.configurations &&
        draft.events === found.events;
      const outcome = isSame ? "the same as recorded" : VERDICTS[draft.kind];
      setResult(`${pluralize(draft.configurations, "configuration")} in ${seconds} s: ${outcome}.`);
    });
  return (
    <>
      <p class="cl-checked">Setup: {checked}.</p>
      <ul class="cl-lines">
        {found.holds.map((property) => (
          <li class="holds">
            <Icon name="check" />
            {property} holds
          </li>
        ))}
        {found.breaks && (
          <li class="violated">
            <SignIcon sign={found.breaks === "Agreement" ? "ne" : "none"} />
            {found.breaks} is violated
          </li>
        )}
      </ul>
      <div class="cl-tools">
        <Button
          icon="seed"
          text="Rerun the search"
          class="cl-search"
          isBusy={tasks.isPending("search")}
          onClick={rerun}
        />
        <span role="status">{result}</span>
        <Notice tasks={tasks} />
      </div>
    </>
  );
}
