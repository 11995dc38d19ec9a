/* Buttons and menus. */

import type { ButtonHTMLAttributes, SelectHTMLAttributes } from "preact";
import { Icon } from "./icons.tsx";
import { Text, TextOption } from "./text.tsx";

type ButtonProps = ButtonHTMLAttributes<HTMLButtonElement> & {
  icon?: string;
  text?: string;
  /** Names a button that has no visible text. */
  label?: string;
  /** Whether its action is running or queued. */
  isBusy?: boolean;
};

export const Button = ({ icon, text, label, isBusy, ...attributes }: ButtonProps) => (
  <button aria-label={label} title={label} aria-busy={isBusy || undefined} {...attributes}>
    {icon && <Icon name={icon} />}
    <Text>{text}</Text>
  </button>
);

type SelectProps<T> = Omit<SelectHTMLAttributes<HTMLSelectElement>, "value" | "onChange"> & {
  label?: string;
  choices: T[];
  format?(choice: T, index: number): string;
  value: T;
  onChange(choice: T): void;
};

export function Select<T>(props: SelectProps<T>) {
  const { label, choices, format = String, value, onChange, ...attributes } = props;
  return (
    <select
      aria-label={label}
      value={choices.indexOf(value)}
      onChange={({ currentTarget }) => onChange(choices[currentTarget.selectedIndex])}
      {...(attributes as object)}
    >
      {choices.map((choice, i) => (
        <TextOption value={i} text={format(choice, i)} />
      ))}
    </select>
  );
}
