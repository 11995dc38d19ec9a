/* The screens of the quiz, which shows its questions one at a time, and the frame around them. */

import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { NO_SCROLL } from "#lab/ui/hooks.ts";
import { Icon } from "#lab/ui/icons.tsx";
import { Announcement } from "#lab/ui/live_region.tsx";
import { Text } from "#lab/ui/text.tsx";
import { Choices, type ChoicesProps, PillButton } from "./choices.tsx";
import type { QuizQuestion } from "./payload.ts";

interface SeriesProps {
  title: string;
  /** Identifies what is shown. When it changes, the focus and the view return to its top. */
  screen: string;
  announcement: string;
  children: ComponentChildren;
}

export function Series({ title, screen, announcement, children }: SeriesProps) {
  const body = useRef<HTMLDivElement>(null);
  const previous = useRef(screen);
  useLayoutEffect(() => {
    if (screen === previous.current) return;
    previous.current = screen;
    body.current!.focus(NO_SCROLL);
    // Scrolling any farther could bring a choice under the pointer.
    const top = body.current!.querySelector(".cl-begin, .cl-prompt, .cl-feedback")!;
    top.scrollIntoView({ block: "nearest", behavior: "instant" });
  });
  return (
    <section class="cl-question" aria-label={title}>
      <div ref={body} tabIndex={-1}>
        {children}
      </div>
      <Announcement>{announcement}</Announcement>
    </section>
  );
}

export const Intro = (props: { title: string; text: string; label: string; onAsk(): void }) => (
  <div class="cl-begin">
    <p>
      <Text>
        <b>{props.title}: </b>
        {props.text}
      </Text>
    </p>
    <PillButton action="ask" text={props.label} onClick={props.onAsk} />
  </div>
);

/** A question, with its number and its choices. */
export const Prompt = (props: ChoicesProps & { questions: QuizQuestion[]; index: number }) => (
  <>
    <p class="cl-name">
      <Icon name="question" />
      <Text>{`${props.index + 1} of ${props.questions.length}`}</Text>
    </p>
    <p class="cl-prompt">
      <Text>{props.questions[props.index].prompt}</Text>
    </p>
    <div class="cl-field">
      <Choices {...props} />
    </div>
  </>
);
