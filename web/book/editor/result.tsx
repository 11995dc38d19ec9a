/* The result of a check: the verdict, what the code printed, a run, and each requirement's status. */

import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Button } from "#lab/ui/controls.tsx";
import { Lines } from "#lab/ui/highlight.tsx";
import { findFocused } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Text } from "#lab/ui/text.tsx";
import type { ResultProps } from "./model.ts";
import type { CheckResult, Status } from "./payload.ts";
import { Disclosure } from "./prose.tsx";
import { Replay, type ReplayProps, scrollToPicture, StepButton } from "./replay.tsx";

const ICONS = { holds: "check", violated: "cross", inconclusive: "question", noted: "bulb" };
const FUZZ_TOOLTIP = "Try thousands of random schedules, biased toward common bugs";
const NEW_CODE = "Your code has changed since this check.";
const NEW_SETTINGS = "The settings have changed since this check.";

function getStatus({ kind, note }: CheckResult): Status | "noted" {
  if (kind === "passed") return note === undefined ? "holds" : "noted";
  return kind === "inconclusive" ? kind : "violated";
}

/** `children` go under the headline. */
export function Result(props: ReplayProps & { children?: ComponentChildren }) {
  const { model, checked } = props;
  const { headline, note, why, original, output, hint, stage, transcript } = checked;
  const { comparison, lines = [] } = checked.latest?.value ?? checked;
  const status = getStatus(checked);
  const hasNewCode = model.hasNewCode.value;
  const isStale = hasNewCode || model.hasNewSettings.value;
  // The playground has no title above the result, so the headline gets a higher heading level.
  const isPlayground = !!model.payload.budgets;
  const isInEditor = checked.code !== "";
  const element = useRef<HTMLDivElement>(null);

  useEffect(() => {
    // Show a new result only to a reader who is still here, waiting for it.
    const isWaiting = findFocused(element.current!.closest(".cl-task")) && !isStale;
    // For an error, the editor scrolls to its line or its field instead.
    if (!isWaiting || checked.line || checked.is_in_property) return;
    // The figure has its height by the next frame.
    requestAnimationFrame(() => {
      if (!element.current) return;
      element.current.scrollIntoView({ block: "nearest" });
      // A note, or the way to the next exercise, matters more than the run.
      if (!note && !props.children) scrollToPicture(element.current);
    });
  }, []);

  /** Turn each "step 7" in a text into a button that shows that step. */
  const linkSteps = (text: string) =>
    text.split(/\b(step \d+)/).map((part, index) => {
      const isMatch = index % 2 === 1; // `split` puts the matches between the other parts.
      if (!isMatch || !stage) return <Text>{part}</Text>;
      const [, number] = part.split(" ");
      return <StepButton model={model} step={Number(number)} label={part} />;
    });

  return (
    <div
      ref={element}
      class="cl-result"
      data-kind={status}
      role="region"
      aria-label="Check result"
      tabindex={-1}
    >
      <header>
        <h4 aria-level={isPlayground ? 2 : undefined}>
          <Icon name={ICONS[status]} />
          <span>{linkSteps(headline)}</span>
        </h4>
        {note && <p>{linkSteps(note)}</p>}
      </header>
      {props.children}
      {comparison && (
        <p class="cl-comparison">
          <Text>{comparison}</Text>
        </p>
      )}
      <p class="cl-why">{linkSteps(why)}</p>
      {original && (
        <div class="cl-prose">
          <Text>The starter code has:</Text>
          <pre>
            <Lines source={original} />
          </pre>
        </div>
      )}
      {checked.class_name && original === undefined && (
        <p class="cl-checked-class">
          <Text>
            Checked <code translate={false}>{checked.class_name}</code>
            {isInEditor ? ", the last protocol in your code." : "."}
          </Text>
        </p>
      )}
      {checked.has_own_system && (
        <p class="cl-checked-class">
          <Text>
            Checked the <code translate={false}>system</code> in your code.
          </Text>
        </p>
      )}
      {output && (
        <div class="cl-output">
          <Text>Your code printed:</Text>
          <pre tabindex={0}>{output}</pre>
        </div>
      )}
      {hint && (
        <Disclosure label="Hint">
          <p>{linkSteps(hint)}</p>
        </Disclosure>
      )}
      {checked.can_resume && <ResumeButtons model={model} />}
      {isStale && (
        <p class="cl-stale">
          <Text>{hasNewCode ? NEW_CODE : NEW_SETTINGS}</Text>
        </p>
      )}
      {stage && <Replay {...props} isTitled={status !== "violated"} />}
      {transcript && (
        <div class="cl-output cl-run-text">
          <Text>{transcript.why}</Text>
          <pre tabindex={0}>{transcript.text}</pre>
        </div>
      )}
      {lines.length > 0 && <RequirementList lines={lines} />}
    </div>
  );
}

const RequirementList = ({ lines }: { lines: [Status, string][] }) => (
  <ul class="cl-lines">
    {lines.map(([status, text]) => (
      <li class={status}>
        <Icon name={ICONS[status]} />
        <Text>{text}</Text>
      </li>
    ))}
  </ul>
);

/** The ways to continue a search that ran out of time. Only the playground can fuzz. */
function ResumeButtons({ model }: ResultProps) {
  const getProps = (mode: "resume" | "fuzz") => ({
    class: "cl-resume",
    "aria-busy": model.isPending(mode),
    onClick: () => model.check(mode),
  });
  return (
    <div class="cl-result-actions">
      <Button icon="play" text="Search further" {...getProps("resume")} />
      {model.payload.budgets && (
        <Button icon="seed" text="Fuzz" title={FUZZ_TOOLTIP} {...getProps("fuzz")} />
      )}
    </div>
  );
}
