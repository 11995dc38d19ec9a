/* In a notebook that keeps answers, the line that says which version of the code is on screen. */

import { classes } from "#lab/shared/values.ts";
import { Text } from "#lab/ui/text.tsx";
import type { ModelProps } from "./model.ts";

const HOW_TO_ADD = "Saving leaves it out until you edit it or press Check.";
const KEPT = "Your code is kept in this notebook, so save the notebook to keep it or hand it in.";
const NOTES = {
  notebook: KEPT,
  both: "This is the notebook's code. Restore my code brings back this browser's draft.",
  browser: `This draft is from this browser, and isn't in the notebook yet. ${HOW_TO_ADD}`,
  earlierStep: `This code is from an earlier step, and isn't in the notebook yet for this one. ${HOW_TO_ADD}`,
  recovered:
    `This is your unsaved edit, which isn't in the notebook yet. ${HOW_TO_ADD} ` +
    "Restore my code brings back the notebook's.",
};

export function WhereKept({ model }: ModelProps) {
  const origin = model.draft.value.origin.value;
  if (origin === undefined) return null;
  const isPending = origin !== null && origin !== "notebook" && origin !== "both";
  return (
    <p class={classes("cl-kept", isPending && "pending")}>
      <Text>{origin ? NOTES[origin] : KEPT}</Text>
    </p>
  );
}
