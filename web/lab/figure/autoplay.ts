/*
 * Plays a queued figure once its caption and most of the rest are in view, and queues it again if it
 * is scrolled away.
 *
 * Only one figure plays at a time. They take turns through the DOM, because each bundle has its own
 * copy of this module.
 */

import { useLayoutEffect } from "preact/hooks";
import type { Player } from "../player/player.ts";
import type { ElementRef } from "../ui/hooks.ts";

/** Shares of the figure, or of the window if that is smaller. */
const START_SHARE = 0.65;
const PAUSE_SHARE = 0.3;
/** The share of the caption. It allows for rounding. */
const CAPTION_SHARE = 0.99;
const THRESHOLDS = Array.from({ length: 21 }, (_, i) => i / 20);
const CHANGE_EVENT = "consensus-lab-playback";

const announceChange = (element: Element) =>
  document.dispatchEvent(new CustomEvent(CHANGE_EVENT, { detail: element }));

/** Keep the figures inside an element from starting by themselves, or let them again. */
export function holdAutoplay(element: Element, isHeld: boolean) {
  element.toggleAttribute("data-holds-autoplay", isHeld);
  announceChange(element);
}

export function useAutoplay(ref: ElementRef, player: Player) {
  useLayoutEffect(() => {
    const element = ref.current!;
    let share: number | undefined;
    let isCaptionInView = false;
    let isAutomatic = false; // whether it is playing without having been asked to

    function update(event?: Event) {
      const isHeld = !!element.closest("[data-holds-autoplay]");
      const other = (event as CustomEvent<Element> | undefined)?.detail;
      const hasOtherStarted = other !== element && other?.hasAttribute("data-playing");
      if (hasOtherStarted || (isAutomatic && isHeld)) return player.suspend();
      if (!player.isQueued || isHeld || !isCaptionInView || (share ?? 0) < START_SHARE) return;
      if (document.querySelector(".cl-fig[data-playing]")) return;
      player.play({ restFirst: true });
      isAutomatic = true;
    }
    const observer = new IntersectionObserver(
      (entries) => {
        const { intersectionRect, boundingClientRect } = entries.at(-1)!;
        const before = share ?? 1;
        share = intersectionRect.height / (Math.min(boundingClientRect.height, innerHeight) || 1);
        if (share < PAUSE_SHARE && share < before) player.suspend();
        else update();
      },
      { threshold: THRESHOLDS },
    );
    const captionObserver = new IntersectionObserver(
      (entries) => {
        isCaptionInView = entries.at(-1)!.intersectionRatio >= CAPTION_SHARE;
        update();
      },
      { threshold: CAPTION_SHARE },
    );
    function report(isPlaying: boolean) {
      isAutomatic = false;
      element.toggleAttribute("data-playing", isPlaying);
      queueMicrotask(() => announceChange(element));
    }

    observer.observe(element);
    captionObserver.observe(element.querySelector(".cl-narration")!);
    document.addEventListener(CHANGE_EVENT, update);
    const unsubscribe = player.playing.subscribe(report);
    return () => {
      observer.disconnect();
      captionObserver.disconnect();
      document.removeEventListener(CHANGE_EVENT, update);
      unsubscribe();
      report(false);
    };
  }, [player]);
}
