/* Starts a figure's entrance, the motion into its resting step, when its picture comes into view. */

import { useLayoutEffect } from "preact/hooks";
import type { Player } from "../player/player.ts";
import type { ElementRef } from "../ui/hooks.ts";

/** How much of the picture must be in view, or of the window be filled by it. */
const START_SHARE = 0.6;
const THRESHOLDS = Array.from({ length: 21 }, (_, i) => i / 20); // every 5%

export function useEntrance(picture: ElementRef, player: Player) {
  const isCued = player.isCued.value;
  useLayoutEffect(() => {
    if (!isCued) return;
    function startIfInView(entries: IntersectionObserverEntry[]) {
      const { intersectionRect, boundingClientRect } = entries.at(-1)!;
      const fullHeight = Math.min(boundingClientRect.height, innerHeight);
      // After a jump to the text below, the rest of the picture may never come into view.
      const share = boundingClientRect.top < 0 ? 0 : START_SHARE;
      if (intersectionRect.height > share * fullHeight) player.release();
    }
    const observer = new IntersectionObserver(startIfInView, { threshold: THRESHOLDS });
    observer.observe(picture.current!);
    return () => observer.disconnect();
  }, [player, isCued]);
}
