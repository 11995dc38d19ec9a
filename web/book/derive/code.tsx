/* A draft's code, at rest or running beside its counterexample. */

import { useMemo, useState } from "preact/hooks";
import { Figure } from "#lab/figure/figure.tsx";
import { createFigurePayload } from "#lab/figure/payload.ts";
import { SourcePane } from "#lab/panels/code.tsx";
import type { Run } from "#lab/scene/run.ts";
import type { Scene } from "#lab/scene/types.ts";
import { isMotionAllowed } from "#lab/shared/values.ts";
import { Lines } from "#lab/ui/highlight.tsx";

/** Source code or a unified diff. */
export function Code({ code, label }: { code: string; label: string }) {
  const [first, ...rest] = code.split("\n");
  // Blank context lines are omitted from diffs.
  const lines = first.startsWith("@@") ? rest.filter((text) => text !== " ") : [first, ...rest];
  return (
    <pre class="cl-code" role="region" aria-label={label}>
      <Lines source={lines.map((text) => (text.startsWith("@@") ? "  ⋯" : text)).join("\n")} />
    </pre>
  );
}

export function Counterexample(props: { scene: Scene; height: number; autoplay: boolean }) {
  const { scene, height, autoplay } = props;
  const [current, setCurrent] = useState<{ k: number; run: Run }>();
  const figure = useMemo(() => {
    const step = autoplay && isMotionAllowed() ? 0 : scene.steps.length;
    const payload = createFigurePayload("derive", scene, { open: { step }, height });
    return (
      <Figure
        payload={payload}
        isRequested={autoplay}
        onStep={(k, run) => setCurrent({ k, run })}
      />
    );
  }, [scene, height]);
  return (
    <div class="cl-scene">
      {current && <SourcePane {...current} label="Running code" />}
      <div class="cl-stage">{figure}</div>
    </div>
  );
}
