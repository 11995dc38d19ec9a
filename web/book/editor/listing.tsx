/*
 * The buttons under a chapter's listing, and the dialog that they open. The editor and the recorded
 * results load on demand, and the listing itself always shows the original code.
 */

import { useImperativeHandle } from "preact/hooks";
import { Dialog } from "#lab/ui/dialog.tsx";
import { Icon } from "#lab/ui/icons.tsx";
import { LiveRegion } from "#lab/ui/live_region.tsx";
import { createMount, type Handle, type WidgetProps } from "#lab/ui/mount.tsx";
import { Notice } from "#lab/ui/notice.tsx";
import { type Services, useServices } from "#lab/ui/services.ts";
import { useTasks } from "#lab/ui/tasks.ts";
import { Text } from "#lab/ui/text.tsx";
import { useDraftSync } from "./draft_storage.ts";
import { isEdited, isStored } from "./drafts.ts";
import { ExerciseEditor } from "./exercise.tsx";
import type { ExercisePayload } from "./payload.ts";

const EDITED_NOTE =
  "Your changes are saved in the editor. The chapter shows the original code, and its figures and " +
  "experiments are recorded from that. In a notebook, they follow your edits.";
const UNSAVED_NOTE =
  "This browser can't save your changes. Download them from the editor before you leave the page.";

async function loadEditor(name: string, { load }: Services): Promise<ExercisePayload> {
  const codeMirror = load("editor").catch(() => {}); // A textarea can take its place.
  const [{ payload }] = await Promise.all([load(`listing_${name}`), codeMirror]);
  return payload;
}

/** Open a listing's editor in a dialog. `start` is the name of a suggested edit. */
export async function openEditor(name: string, services: Services, start = "") {
  const { load, request, preload } = services;
  // A suggested edit opens with a recorded result, so it doesn't need Python yet.
  if (!start) preload?.();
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
        <ExerciseEditor payload={payload} start={start} />
      </div>
    </Dialog>
  );
  const host = document.createElement("div");
  document.body.append(host);
  const mount = createMount({ "listing-editor": EditorDialog });
  const dialog = mount(host, "listing-editor", null, { load, request, preload });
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

/** An Edit button, and a button for each suggested edit. */
export function Listing({
  payload,
  handle,
}: WidgetProps<ListingPayload, Pick<Handle, "openLink">>) {
  const { name, title, entries } = payload;
  const services = useServices();
  const tasks = useTasks();
  const suggestions = entries.map(({ id, question }) => ({ name: id, title: question }));
  const templates = [{ name: "", title: "" }, ...suggestions]; // The first is the printed code.
  const open = (start: string) => tasks.run(start, "edit", () => openEditor(name, services, start));
  useImperativeHandle(handle ?? null, () => ({
    openLink(query) {
      open(query.get("edit") ?? "");
    },
  }));
  useDraftSync();
  const preload = () => loadEditor(name, services).catch(() => {}); // A click reports failures.
  const edited = templates.filter((template) => isEdited(name, template));
  const note = edited.every((template) => isStored(name, template)) ? EDITED_NOTE : UNSAVED_NOTE;
  return (
    <div role="group" aria-label={`Edit ${title}`} onPointerEnter={preload}>
      {templates.map((template) => (
        <button
          class={template.name ? undefined : "cl-edit cl-accented"}
          aria-busy={tasks.isPending(template.name)}
          onClick={() => open(template.name)}
        >
          {!template.name && <Icon name="edit" />}
          <Text>{template.title || "Edit"}</Text>
          {edited.includes(template) && (
            <b class="cl-edited">
              <Text>Edited</Text>
            </b>
          )}
        </button>
      ))}
      <LiveRegion as="p" role="status">
        <Text>{edited.length > 0 && note}</Text>
      </LiveRegion>
      <Notice tasks={tasks} />
    </div>
  );
}
