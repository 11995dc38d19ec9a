/*
 * Plays a queued figure once its caption and most of the rest are in view, and queues it again if it
 * is scrolled away.
 *
 * Only one figure plays at a time. They take turns through the DOM, because each bundle has its own
 * copy of this module. A figure has the attribute `data-playing` while it plays, and sends
 * `CHANGE_EVENT` to the document whenever it starts or stops. On that event, every other figure
 * suspends itself if the sender has started, and otherwise checks whether it is now its own turn.
 */

import { useLayoutEffect } from "preact/hooks";
import type { Player } from "../player/player.ts";
import type { ElementRef } from "../ui/hooks.ts";

/**
 * A figure starts when this much of it is in view, and pauses when it drops below the second
 * amount. Both are fractions of its height, or of the window's if that is smaller.
 */
const START_SHARE = 0.65;
const PAUSE_SHARE = 0.3;
/** How much of the caption must be in view: all of it, with an allowance for rounding. */
const CAPTION_SHARE = 0.99;
const THRESHOLDS = Array.from({ length: 21 }, (_, i) => i / 20); // every 5%
const CHANGE_EVENT = "consensus-lab-playback";

const announceChange = (element: Element) =>
  document.dispatchEvent(new CustomEvent(CHANGE_EVENT, { detail: element }));

/** Keep the figures inside an element from starting by themselves, or let them again. */
export function holdAutoplay(element: Element, isHeld: boolean) {
  element.toggleAttribute("data-holds-autoplay", isHeld);
  announceChange(element);
}

function getVisibleShare({ intersectionRect, boundingClientRect }: IntersectionObserverEntry) {
  const fullHeight = Math.min(boundingClientRect.height, innerHeight);
  return intersectionRect.height / (fullHeight || 1);
}

export function useAutoplay(ref: ElementRef, player: Player) {
  useLayoutEffect(() => {
    const element = ref.current!;
    let visibleShare: number | undefined;
    let isCaptionInView = false;
    let isAutomatic = false; // whether it is playing without having been asked to

    function isItsTurn() {
      const isInView = isCaptionInView && (visibleShare ?? 0) >= START_SHARE;
      return isInView && !document.querySelector(".cl-fig[data-playing]");
    }
    /** Start or suspend this figure. `changed` is an element that has just announced a change. */
    function update(changed?: Element) {
      const isHeld = !!element.closest("[data-holds-autoplay]");
      const hasOtherStarted = changed !== element && changed?.hasAttribute("data-playing");
      if (hasOtherStarted || (isAutomatic && isHeld)) {
        player.suspend();
      } else if (player.isQueued && !isHeld && isItsTurn()) {
        player.play({ restFirst: true });
        isAutomatic = true; // This has to follow `play`, which clears it by way of `report`.
      }
    }
    const handleChange = (event: Event) => update((event as CustomEvent<Element>).detail);
    const observer = new IntersectionObserver(
      (entries) => {
        const previousShare = visibleShare ?? 1;
        visibleShare = getVisibleShare(entries.at(-1)!);
        const isLeaving = visibleShare < PAUSE_SHARE && visibleShare < previousShare;
        if (isLeaving) player.suspend();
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
    /** Tell the other figures that this one has started or stopped, for whatever reason. */
    function report(isPlaying: boolean) {
      isAutomatic = false;
      element.toggleAttribute("data-playing", isPlaying);
      queueMicrotask(() => announceChange(element));
    }

    observer.observe(element);
    captionObserver.observe(element.querySelector(".cl-narration")!);
    document.addEventListener(CHANGE_EVENT, handleChange);
    const unsubscribe = player.playing.subscribe(report);
    return () => {
      observer.disconnect();
      captionObserver.disconnect();
      document.removeEventListener(CHANGE_EVENT, handleChange);
      unsubscribe();
      report(false);
    };
  }, [player]);
}
