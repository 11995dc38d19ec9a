/* Loads and manages overlays: modules that are fetched after the first frame. */

import { getErrorMessage } from "../shared/values.js";

/**
 * Return the key under which a scene stores an overlay's data.
 *
 * @param {OverlayName} name
 */
const sceneKey = (name) => (name === "counterexample" ? "annotation" : name);

/** @param {Stage} stage */
export function createOverlays(stage) {
  const { loadModule } = stage;
  const box = stage.dom.overlays;
  /** @type {Map<OverlayName, Overlay | null>} */
  const loaded = new Map(); // null while the module is loading

  const requiredNames = () => OVERLAYS.filter((name) => loadModule && stage.run[sceneKey(name)]);
  const activeOverlays = () => requiredNames().flatMap((name) => loaded.get(name) ?? []);

  function layout() {
    const names = requiredNames();
    const ready = activeOverlays();
    /** @param {OverlayName} name */
    const height = (name) => {
      const lines = stage.run[sceneKey(name)]?.lines;
      return lines ? 33 + lines * 26 : 0;
    };
    box.style.minHeight = ready.length
      ? ""
      : `${names.map(height).reduce((sum, px) => sum + px, 0)}px`;
    for (const overlay of ready) overlay.layout();
    box.replaceChildren(...ready.map((overlay) => overlay.el));
    for (const name of names) if (loadModule && !loaded.has(name)) loadOverlay(loadModule, name);
  }
  /**
   * @param {Load} loadModule
   * @param {OverlayName} name
   */
  function loadOverlay(loadModule, name) {
    loaded.set(name, null);
    loadModule(name).then(
      ({ createOverlay }) => {
        loaded.set(name, createOverlay(stage));
        stage.layout();
      },
      (error) => stage.requests.showToolNotice(getErrorMessage(error)),
    );
  }

  return {
    layout,
    /** @param {number} k */
    step: (k) => activeOverlays().forEach((overlay) => overlay.step(k)),
    /** @param {DiagramScales} scales */
    items: (scales) => activeOverlays().flatMap((overlay) => overlay.items?.(scales) ?? []),
  };
}
