/*
 * The playground's only state: a time, and the excerpt of the run around it.
 *
 * Python computes an excerpt from a spec (settings, seed and timed actions) and returns the spec
 * with it. A change therefore takes effect only when Python has applied it.
 */

const START_TIME = 5; // skips half of the wait for the first timeout
const PREFETCH = 20; // fetch the next excerpt when less simulated time than this remains

/**
 * @param {RaftExcerpt} opening
 * @param {(spec: RaftSpec, time: number) => Promise<RaftExcerpt>} fetchExcerpt
 * @param {{ onChange: () => void, onStall: (error: unknown) => void }} listeners
 */
export function createLiveRun(opening, fetchExcerpt, { onChange, onStall }) {
  const live = {
    excerpt: opening,
    time: START_TIME,
    latest: START_TIME,
    act,
    restart,
    seek,
    advance,
  };
  let queue = Promise.resolve();
  let pendingChanges = 0; // the clock waits for these
  let seekTarget = 0;
  let isPrefetching = false;
  /** @type {unknown} */
  let prefetchError = null;

  /** @param {() => Promise<void>} task runs after all earlier tasks have finished */
  function enqueue(task) {
    const result = queue.then(task);
    queue = result.catch(() => {});
    return result;
  }
  /** @param {() => Promise<void>} task */
  async function change(task) {
    pendingChanges++;
    try {
      await enqueue(task);
      prefetchError = null;
    } finally {
      pendingChanges--;
      onChange();
    }
  }
  /** @type {(changes: Partial<RaftSpec>, time: number) => Promise<void>} */
  async function rewrite(changes, time) {
    live.excerpt = await fetchExcerpt({ ...live.excerpt.spec, ...changes }, time);
    live.time = live.latest = time;
  }

  /** @param {RaftAction} action happens now, and replaces any later actions */
  function act(action) {
    return change(() => {
      const earlier = live.excerpt.spec.actions.filter(({ time }) => time <= live.time);
      const time = Math.round(live.time * 1000 + 2) / 1000; // after every step shown so far
      return rewrite({ actions: [...earlier, { ...action, time }] }, time);
    });
  }
  /** @param {Partial<RaftSpec>} settings */
  function restart(settings) {
    return change(() => rewrite({ ...settings, actions: [] }, START_TIME));
  }
  /** @param {number} time */
  function seek(time) {
    seekTarget = time;
    return change(async () => {
      const { spec, start, end } = live.excerpt;
      if (time !== seekTarget) return; // the slider has moved on
      if (time < start || time > end) live.excerpt = await fetchExcerpt(spec, time);
      live.time = time;
    });
  }
  /** @param {number} duration in simulated time */
  function advance(duration) {
    if (pendingChanges) return;
    const { end } = live.excerpt;
    live.time = Math.min(live.time + duration, end);
    live.latest = Math.max(live.latest, live.time);
    if (prefetchError && live.time === end) {
      onStall(prefetchError);
      prefetchError = null;
    } else if (!prefetchError && !isPrefetching && end - live.time < PREFETCH) prefetch();
    onChange();
  }
  async function prefetch() {
    isPrefetching = true;
    await enqueue(async () => {
      live.excerpt = await fetchExcerpt(live.excerpt.spec, live.time);
    }).catch((error) => (prefetchError = error));
    isPrefetching = false;
  }
  return live;
}
