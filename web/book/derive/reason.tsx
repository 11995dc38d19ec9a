/* The screen that says why a fix works, between picking it and playing against it. */

import { useMemo } from "preact/hooks";
import { Picture } from "#lab/panels/picture.tsx";
import { indexScene } from "#lab/scene/run.ts";
import { planTiming } from "#lab/scene/timing.ts";
import { Button } from "#lab/ui/controls.tsx";
import { Icon } from "#lab/ui/icons.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { Reason } from "./payload.ts";

const PICTURE_HEIGHT = 300; // pixels

export function ReasonView({ reason, onDone }: { reason: Reason; onDone(): void }) {
  const { title, question, scene, moment, fields, points } = reason;
  const run = useMemo(() => indexScene(scene), [scene]);
  const timing = useMemo(() => planTiming(run, [moment]), [run]);
  return (
    <div class="cl-reason" role="group" aria-label={title} data-part="verdict" tabindex={-1}>
      <header>
        <h3>
          <Icon name="check" />
          <Text>{title}</Text>
        </h3>
        <p>
          <Text>{question}</Text>
        </p>
      </header>
      {/* The text says all that the picture does, and nothing in it can be clicked. */}
      <div inert>
        <Picture
          run={run}
          timing={timing}
          frame={{ u: 0, stops: timing.stops }}
          display={{ fields, show: [] }}
          maxHeight={PICTURE_HEIGHT}
        />
      </div>
      <ol>
        {points.map(({ claim, support }) => (
          <li>
            <b>
              <Text>{claim}</Text>
            </b>{" "}
            <Text>{support}</Text>
          </li>
        ))}
      </ol>
      <Button text="Next draft" class="cl-accented" onClick={onDone} />
    </div>
  );
}
