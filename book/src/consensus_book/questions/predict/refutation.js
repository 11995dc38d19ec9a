/* Plays the run that refutes a misconception. */

import { h } from "#widgets/shared/dom.js";
import { createFigurePayload } from "#widgets/figure/embedded.js";

/**
 * Create an element that plays a run. The caller must attach it right away, because the figure
 * measures its width when it mounts.
 * @param {{ id: string, run: Scene | Promise<Scene>, step: number }} entry
 * @param {WidgetOptions} options
 */
export function createRunPlayer({ id, run, step }, { request = null, load }) {
  const element = h("div");
  /** @type {FigureWidget | null} */
  let figure = null;
  let isDestroyed = false;
  queueMicrotask(async () => {
    const [{ mount }, scene] = await Promise.all([load("figure"), run]);
    if (isDestroyed || !element.isConnected) return;
    const show = scene.properties.filter(({ broken }) => broken).map(({ name }) => name);
    const payload = createFigurePayload(id, scene, { open: { step }, show });
    figure = mount(element, payload, { request, load });
  });
  return {
    element,
    destroy() {
      isDestroyed = true;
      figure?.destroy();
    },
  };
}
