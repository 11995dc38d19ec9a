/* The button with which a challenge that has passed opens the playground on the reader's code. */

import { useState } from "preact/hooks";
import { Button } from "#lab/ui/controls.tsx";
import { Dialog } from "#lab/ui/dialog.tsx";
import { Notice } from "#lab/ui/notice.tsx";
import { useTasks } from "#lab/ui/tasks.ts";
import { fetchExcerpt } from "./live_run.ts";
import { RaftLab } from "./raft_lab.tsx";
import type { Excerpt } from "./types.ts";

const OPENING = { servers: 5, seed: 1, actions: [] };

export function PlaygroundOffer({ exercise, code }: { exercise: string; code: string }) {
  const tasks = useTasks();
  const [excerpt, setExcerpt] = useState<Excerpt | null>(null);
  function open() {
    tasks.run("open", "start your servers", async (ask) => {
      const opening = await fetchExcerpt(ask, { ...OPENING, own: { exercise, code } });
      setExcerpt(opening);
    });
  }
  return (
    <>
      <Button
        icon="play"
        text="Run it in the playground"
        class="cl-resume cl-accented"
        isBusy={tasks.isPending()}
        onClick={open}
      />
      <Notice tasks={tasks} />
      {excerpt && (
        <Dialog
          class="cl-playground-dialog"
          label="Your Raft in the playground"
          backLabel="Back to your code"
          onClose={() => setExcerpt(null)}
        >
          <div class="cl-stage cl-raft_lab">
            <RaftLab payload={{ excerpt, drafts: [{ name: exercise }] }} />
          </div>
        </Dialog>
      )}
    </>
  );
}
