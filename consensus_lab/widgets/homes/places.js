/* Which widget of a page a link names: by the id of a run, and by how many before it have one of that id. */

/** @typedef {(element: HTMLElement) => Promise<Partial<StagePayload>>} PayloadOf */

/** @param {PayloadOf} payloadOf */
export function findPlaces(payloadOf) {
  /** @type {HTMLElement[]} */
  const all = Array.from(document.querySelectorAll("[data-widget]"));
  const elements = all.filter((element) => !element.parentElement?.closest("[data-widget]")); // and no parts of them

  /**
   * The ids of a widget's runs. What cannot be read fails when it is started, and alone.
   *
   * @param {HTMLElement} element
   */
  async function runsOf(element) {
    const payload = await payloadOf(element).catch(() => null);
    return payload?.entries?.map(({ id }) => id) ?? [];
  }

  return {
    /** The widgets of the page, from top to bottom. */
    elements,
    /** The one that the page's address names, if any. */
    async named() {
      const query = new URLSearchParams(location.hash.slice(1));
      const run = query.get("run");
      if (run === null) return;
      const runs = await Promise.all(elements.map(runsOf));
      return elements.filter((_, i) => runs[i].includes(run))[(Number(query.get("nth")) || 1) - 1];
    },
    /**
     * A function of a run's id: which of the widgets with such a run this one is. Those below it stay packed.
     *
     * @param {HTMLElement} element
     */
    async nthOf(element) {
      const above = await Promise.all(elements.slice(0, elements.indexOf(element)).map(runsOf));
      return (/** @type {string} */ run) => 1 + above.filter((runs) => runs.includes(run)).length;
    },
  };
}
