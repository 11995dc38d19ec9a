/* The row of buttons under a figure: the player's controls, and the ways to go further. */

import { Transport } from "../panels/transport.tsx";
import { isPresent } from "../shared/values.ts";
import { Button } from "../ui/controls.tsx";
import { useKeptFocus } from "../ui/hooks.ts";
import { useServices } from "../ui/services.ts";
import type { FigureModel } from "./model.ts";
import { ObserverButton } from "./observer.tsx";
import { getFirstScene } from "./payload.ts";

/** `isEditable` is false inside another widget, such as a question or the editor itself. */
export function Controls({ model, isEditable }: { model: FigureModel; isEditable: boolean }) {
  const ref = useKeptFocus();
  const { findEditor } = useServices();
  const hasObserver = isPresent(model.payload.observer);
  // `protocol` is the names of the run's Python classes, joined by " and ".
  const classNames = getFirstScene(model.payload).protocol.split(" and ");
  const openEditor = isEditable ? findEditor?.(classNames) : undefined;
  function edit() {
    model.player.pause();
    model.tasks.run("edit", "open the editor", openEditor!);
  }
  return (
    <div ref={ref}>
      <Transport player={model.player} unit="moment" opensAtEnd={!!model.payload.outcome}>
        {model.isForked.value && (
          <Button icon="undo" label="Back to the original run" onClick={() => model.reset()} />
        )}
        {/* There is room for only one of these two. */}
        {hasObserver && <ObserverButton model={model} />}
        {!hasObserver && openEditor && (
          <Button
            icon="edit"
            text="Edit code"
            class="cl-edit"
            title="Edit code"
            isBusy={model.tasks.isPending("edit")}
            onClick={edit}
          />
        )}
        <Button icon="full" text="Explore" class="cl-explore" onClick={() => model.explore()} />
      </Transport>
    </div>
  );
}
