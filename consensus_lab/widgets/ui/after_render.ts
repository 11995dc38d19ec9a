import { useLayoutEffect, useState } from "preact/hooks";

/** Return a function that defers an action, such as moving the focus, until the DOM is updated. */
export function useAfterRender() {
  const [pending, setPending] = useState<{ action(): void }>();
  useLayoutEffect(() => void pending?.action(), [pending]);
  return (action: () => void) => setPending({ action });
}
