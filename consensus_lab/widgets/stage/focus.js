/* Decides which nodes, fields and messages a picture emphasizes. Everything else recedes. */

/**
 * Return the focus at step k: that of the figure's moment at k, if there is one, or else the node
 * that took the step and the messages that it handled. The messages that the next moment is about
 * stay in focus on the way there.
 *
 * @param {Pick<Stage, "run" | "moments" | "isCompact">} stage
 * @param {number} k
 * @returns {Focus}
 */
export function getFocus({ run, moments, isCompact }, k) {
  const [current, next] = isCompact() ? moments : [];
  const focus = [current, next].find((moment) => moment?.k === k)?.focus;
  if (focus) return focus;
  const step = run.steps[k - 1];
  const sent = () => run.visibleMessages(k, k).flatMap((m) => (m.sent === k ? [m.id] : []));
  const awaited = next?.focus?.messages.filter((id) => run.messages[id]?.sent <= k) ?? [];
  return {
    nodes: step && !["drop", "duplicate"].includes(step.kind) ? [step.node] : [],
    messages: [...new Set([...(step?.msg === undefined ? sent() : [step.msg]), ...awaited])],
    fields: [],
    since: Math.max(k - 1, 0),
  };
}
