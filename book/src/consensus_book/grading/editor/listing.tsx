/*
 * The buttons under a chapter's listing, and the dialog that they open. The editor and the recorded
 * results load on demand, and the listing itself always shows the original code.
 */

import { useImperativeHandle } from "preact/hooks";
import { Dialog } from "#widgets/ui/dialog.tsx";
import { Icon } from "#widgets/ui/icons.tsx";
import { createMount, type Handle, type WidgetProps } from "#widgets/ui/mount.tsx";
import { Notice } from "#widgets/ui/notice.tsx";
import { type Services, useServices } from "#widgets/ui/services.ts";
import { useTasks } from "#widgets/ui/tasks.ts";
import { isEdited, useDraftSync } from "./drafts.ts";
import { Exercise } from "./exercise.tsx";
import type { ExercisePayload } from "./payload.ts";

const EDITED_NOTE = "Your changes are saved in the editor. The chapter shows the original code.";

async function loadEditor(name: string, { load }: Services): Promise<ExercisePayload> {
  const codeMirror = load("editor").catch(() => {}); // A textarea can take its place.
  const [{ payload }] = await Promise.all([load(`listing_${name}`), codeMirror]);
  return payload;
}

/** Open a listing's editor in a dialog. `start` is the question of a suggested edit. */
export async function openEditor(name: string, services: Services, start = "") {
  const { load, request } = services;
  if (request && !start)
    load("python").then(
      ({ warmUp }) => warmUp(request, {}),
      () => {},
    );
  const payload = await loadEditor(name, services);
  if (document.querySelector(".cl-listing-editor")) return; // after a double click

  const EditorDialog = () => (
    <Dialog
      class="cl-listing-dialog"
      label={`Edit ${payload.title}`}
      backLabel="Back to the text"
      onClose={close}
    >
      <div class="cl-stage cl-exercise">
        <Exercise payload={payload} start={start} />
      </div>
    </Dialog>
  );
  const host = document.body.appendChild(document.createElement("div"));
  const mount = createMount({ "listing-editor": EditorDialog });
  const dialog = mount(host, "listing-editor", null, { load, request });
  function close() {
    dialog.destroy();
    host.remove();
  }
}

interface ListingPayload {
  name: string;
  title: string;
  /** The suggested edits. */
  entries: { id: string; question: string }[];
}

export function Listing({
  payload,
  handle,
}: WidgetProps<ListingPayload, Pick<Handle, "openLink">>) {
  const { name, title, entries } = payload;
  const services = useServices();
  const tasks = useTasks();
  const templates = ["", ...entries.map(({ question }) => question)];
  const open = (question: string) =>
    tasks.run(question, "edit", () => openEditor(name, services, question));
  useImperativeHandle(handle ?? null, () => ({
    openLink: (query) => open(entries.find(({ id }) => id === query.get("edit"))?.question ?? ""),
  }));
  useDraftSync();
  const preload = () => loadEditor(name, services).catch(() => {}); // A click reports failures.
  return (
    <div role="group" aria-label={`Edit ${title}`} onPointerEnter={preload}>
      {templates.map((question) => (
        <button
          class={question ? undefined : "cl-edit cl-accented"}
          aria-busy={tasks.isPending(question)}
          onClick={() => open(question)}
        >
          {!question && <Icon name="edit" />}
          <span>{question || "Edit"}</span>
          {isEdited(name, question) && <b class="cl-edited">Edited</b>}
        </button>
      ))}
      <p role="status">{templates.some((template) => isEdited(name, template)) && EDITED_NOTE}</p>
      <Notice tasks={tasks} />
    </div>
  );
}
