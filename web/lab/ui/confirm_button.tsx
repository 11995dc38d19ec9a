/*
 * The one confirmation, for a button that erases the reader's progress. It asks in a popup beside
 * the button, which takes the focus itself, so a repeated key doesn't confirm.
 */

import { useRef, useState } from "preact/hooks";
import { Button } from "./controls.tsx";
import { Popup } from "./popup.tsx";
import { Text } from "./text.tsx";

interface Props {
  text: string;
  class?: string;
  /** Says what would be lost. */
  warning: string;
  /** The text of the button that confirms. */
  confirmation: string;
  onConfirm(): void;
}

export function ConfirmButton({ text, warning, confirmation, onConfirm, ...props }: Props) {
  const button = useRef<HTMLButtonElement>(null);
  const [isAsking, setAsking] = useState(false);
  function confirm() {
    setAsking(false);
    onConfirm();
  }
  return (
    <>
      <Button
        ref={button}
        text={text}
        class={props.class}
        aria-expanded={isAsking}
        onClick={() => setAsking(true)}
      />
      {isAsking && (
        <Popup
          class="cl-confirm"
          label={warning}
          anchor={() => button.current}
          onClose={() => setAsking(false)}
        >
          <p>
            <Text>{warning}</Text>
          </p>
          <div>
            <Button text="Cancel" class="cl-button" onClick={() => setAsking(false)} />
            <Button text={confirmation} class="cl-button" onClick={confirm} />
          </div>
        </Popup>
      )}
    </>
  );
}
