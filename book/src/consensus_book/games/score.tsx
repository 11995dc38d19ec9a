/* The parts of a game's scoreboard. */

import type { ComponentChildren } from "preact";
import { classes } from "#widgets/shared/values.ts";

const MAX_AGE = 12; // in events; anything older is drawn as equally urgent

/** Return the style that emphasizes an event that has waited for `age` other events. */
export const getUrgencyStyle = (age: number) => ({
  "--urgency": (Math.min(age, MAX_AGE) / MAX_AGE).toFixed(2),
});

interface CounterProps {
  value: number | string;
  label: string;
  class?: string;
  title?: string;
  children?: ComponentChildren;
}

export function Counter({ value, label, class: name, title, children }: CounterProps) {
  return (
    <div class={classes("cl-number", name)} title={title}>
      <b class="num">{value}</b>
      <span>{label}</span>
      {children}
    </div>
  );
}

export function HighScore({ text }: { text: string }) {
  return (
    <div class="cl-number best">
      <b>Your best</b>
      <span>{text}</span>
    </div>
  );
}

interface StandingProps {
  icon: ComponentChildren;
  text: string;
  /** How long the oldest pending event has waited, which the children put into words. */
  age: number;
  children: ComponentChildren;
}

/** Say how the game stands, and which event has waited the longest. */
export function Standing({ icon, text, age, children }: StandingProps) {
  return (
    <div class="cl-now">
      <p class="cl-game-status" role="status">
        <span class="cl-sign">{icon}</span>
        <span>{text}</span>
      </p>
      {age > 0 && (
        <div class="cl-oldest" style={getUrgencyStyle(age)}>
          <span class="cl-bar" aria-hidden="true">
            <i />
          </span>
          <span>{children}</span>
        </div>
      )}
    </div>
  );
}
