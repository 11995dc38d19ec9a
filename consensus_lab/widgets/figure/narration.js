/* A vote has too many steps to show each one, so a figure's ring keeps to what its captions mention. */

/**
 * Return the narrated stops before and after the current step, or nothing if it isn't narrated.
 *
 * @type {(stage: Stage) => Stop[]}
 */
export function getNarration({ k, moments, isCompact }) {
  const [current, next = current] = isCompact() ? moments : [];
  return current?.focus && current.k <= k && k <= next.k ? [current, next] : [];
}

/**
 * Return the nodes and messages to emphasize on the ring, if the current step is narrated.
 *
 * @type {(stage: Stage) => Emphasis | undefined}
 */
export function getRingEmphasis(stage) {
  const { run, k, u } = stage;
  const [current, next] = getNarration(stage);
  if (!current?.focus) return;
  /** @type {(id: number) => boolean} */
  const arrivesSoon = (id) => takesEffect(run, run.messages[id], k, next.k);
  const here = current.focus.messages.filter((id) => k === current.k || arrivesSoon(id));
  const awaited = (u > current.u && next.focus?.messages) || [];
  return {
    since: k === current.k ? current.focus.since : current.k,
    nodes: k === current.k ? current.focus.nodes : (next.focus?.nodes ?? []),
    messages: [...new Set([...here, ...awaited.filter((id) => run.messages[id].sent <= k)])],
  };
}

/**
 * Return how far along the ring to draw a message, or null to hide it. A figure at rest shows only
 * those that a caption has mentioned. Any other makes its whole trip on the way to the next moment.
 *
 * @type {(stage: Stage, m: StageMessage, progress: number) => number | null}
 */
export function getRingProgress(stage, m, progress) {
  const { run, u, selected } = stage;
  const [current, next] = getNarration(stage);
  if (!current || m.id === selected?.msg) return progress;
  if ((u > current.u ? next : current).mentioned.includes(m.id)) return progress;
  if (u <= current.u || !takesEffect(run, m, current.k, next.k)) return null;
  const start = Math.max(m.u0, current.u);
  return Math.min((u - start) / (Number(m.u1) - start), progress);
}

/** @type {(run: Run, m: StageMessage, after: number, until: number) => boolean} */
const takesEffect = ({ steps }, { end }, after, until) =>
  end !== null && after < end && end <= until && !steps[end - 1].stopped;
