/* A chapter's misconceptions. Each expands to show the run that refutes it. */

import { attrs, h } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { attachWidget, mountWhenLoaded } from "#widgets/shared/widget.js";
import { getHeldMisconceptions } from "../progress.js";
import { createRunPlayer } from "../refutation.js";

/** @param {HTMLElement} element @param {MisconceptionsPayload} payload @param {WidgetOptions} options */
export function mount(element, { beliefs, packed }, options) {
  const classes = ["cl-stage", "cl-misconceptions"];

  /** @param {{ destroyed: boolean }} _lifecycle @param {Record<string, Scene>} runs */
  function build(_lifecycle, runs) {
    /** @type {ReturnType<typeof createRunPlayer> | null} */
    let player = null;
    /** @type {string | null} */
    let expanded = null;
    const isInBook = !!element.closest(".bd-article");
    const held = getHeldMisconceptions();
    const list = h(
      "ul.cl-beliefs",
      beliefs.map(({ name, belief }) =>
        h(
          "li",
          attrs({ id: name }),
          h(
            "button.cl-belief",
            attrs({ type: "button", "data-belief": name, "aria-expanded": false }),
            icon("right"),
            h("q", belief),
            held.has(name) && h("span.cl-held-badge", "you picked this"),
          ),
        ),
      ),
    );

    /** @param {string} name */
    const getButton = (name) => list.querySelector(`[data-belief="${name}"]`);
    /** @param {string | null} name */
    function toggle(name) {
      player?.destroy();
      if (expanded) {
        getButton(expanded).ariaExpanded = "false";
        getButton(expanded).nextElementSibling.remove();
      }
      expanded = name === expanded ? null : name;
      const belief = beliefs.find((entry) => entry.name === expanded);
      if (!belief) return;
      getButton(belief.name).ariaExpanded = "true";
      getButton(belief.name).after(renderRefutation(belief));
    }
    /** @param {Misconception} belief */
    function renderRefutation({ name, why, step, where, source }) {
      player = createRunPlayer({ id: `not-${name}`, run: runs[name], step }, options);
      const { page, title, anchor } = where;
      return h(
        "div.cl-refuted",
        h("p", why),
        player.element,
        h(
          "p.cl-read-more",
          "Read more: ",
          isInBook ? h("a", attrs({ href: `${page}.html#${anchor}` }), title) : title,
          ".",
          source && [" ", h("a", attrs({ href: source.address }), source.text), "."],
        ),
      );
    }
    list.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
      /** @type {HTMLElement | null} */
      const button = target.closest("[data-belief]");
      if (button) toggle(button.dataset.belief ?? null);
    });
    function openFromUrl() {
      const name = location.hash.slice(1);
      if (name === expanded || !beliefs.some((belief) => belief.name === name)) return;
      toggle(name);
      list.querySelector(`#${name}`).scrollIntoView();
    }

    attachWidget(element, classes, list);
    openFromUrl();
    window.addEventListener("hashchange", openFromUrl);
    return {
      destroy() {
        window.removeEventListener("hashchange", openFromUrl);
        player?.destroy();
      },
    };
  }
  const modules = [options.load("decompress").then(({ unpack }) => unpack(packed))];
  return mountWhenLoaded(element, { name: "list of misconceptions", classes, modules }, build);
}
