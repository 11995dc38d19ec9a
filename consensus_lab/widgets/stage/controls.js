/* Input handling: buttons, keyboard, pointer, and the run and file pickers. */

import { NO_SCROLL } from "../shared/dom.js";
import { isPresent } from "../shared/values.js";
import { lastCommonStep } from "./branches.js";

const CLICKABLE =
  "[data-do], [data-act], [data-branch], .cl-fold, .node, .msg, .ev[data-k], .cl-chip[data-k]";

/** @param {Stage} stage */
export function createControls(stage) {
  const { box, dom, position, events, player, requests } = stage;

  /* -- button actions, keyed by `data-do` -- */
  /** @type {Record<string, (button?: any) => unknown>} */
  const actions = {
    start: () => player.goTo(0, 0.4),
    end: () => player.goTo(stage.run.N, 0.4),
    back: () => player.stepBy(-1),
    fwd: () => player.stepBy(1),
    play: () => (stage.playing ? player.pause() : player.play()),
    seed: requests.nextSeed,
    undo: requests.undo,
    cancel: requests.cancel,
    continue: requests.continueRun,
    why: requests.explain,
    chips: stage.verdicts.expand,
    link: () => runExport("link"),
    embed: () => runExport("embed"),
    present: togglePresentation,
    share: (button) => togglePanel(button, button.parentElement.querySelector(".cl-share")),
    open: () => dom.tools.file.click(),
    svg: () => runExport("svg"),
    json: () => runExport("json"),
    key: toggleLegend,
    reset: () => {
      player.pause();
      stage.load({ seed: 0, branch: 0 });
    },
    close: () => {
      const node = stage.selected?.node;
      stage.select(null);
      ((node !== undefined && stage.picture.node(node)) || box).focus(NO_SCROLL);
    },
  };
  /** @param {keyof import("./lazy/export_menu.js").Exporters} format */
  async function runExport(format) {
    (await stage.loadModule?.("export_menu"))?.exportRun(stage, format);
  }
  async function togglePresentation() {
    const module = await stage.loadModule?.("presentation");
    stage.presentation ??= module?.createPresentation(stage) ?? null;
    stage.presentation?.toggle();
  }
  /** @param {any} button */
  async function toggleLegend(button) {
    const { legend } = dom.tools;
    await stage.renderLegend();
    togglePanel(button, legend);
  }
  /**
   * @param {any} button
   * @param {any} panel
   */
  function togglePanel(button, panel) {
    panel.hidden = !panel.hidden;
    button.setAttribute("aria-expanded", !panel.hidden);
  }

  /**
   * Apply an inspector action to the selected node or message.
   *
   * @param {{ act?: string, name?: string, value?: string }} options
   */
  function runInspectorAction({ act: kind = "", name = undefined, value }) {
    const { selected, inspector } = stage;
    if (kind === "propose" && value === undefined)
      return inspector.propose(!inspector.isProposing());
    if (!selected) return;
    if (isPresent(selected.msg)) return requests.applyEvent({ kind, msg: selected.msg });
    requests.applyEvent({
      kind,
      node: selected.node,
      ...(name && { name }),
      ...(value && { value }),
    });
  }

  box.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
    /** @type {HTMLElement | null} */
    const button = target.closest(CLICKABLE);
    if (!button) return;
    const { dataset } = button;
    const { selected } = stage;
    if (dataset.do) actions[dataset.do](button);
    else if (dataset.act) runInspectorAction(dataset);
    else if (button === events.fold) stage.setFolded(!events.list.hidden);
    else if (button === stage.moves.fold) {
      stage.moves.toggle();
      stage.updateFolding();
    } else if (dataset.node)
      stage.select(selected?.node === +dataset.node ? null : { node: +dataset.node });
    else if (button.matches(".msg")) {
      player.pause();
      stage.select(selected?.msg === Number(dataset.m) ? null : { msg: Number(dataset.m) });
    } else if (dataset.k) player.goTo(+dataset.k);
    else {
      const branch = Number(dataset.branch);
      requests.switchBranch(
        branch,
        Math.min(player.targetStep(), lastCommonStep(stage.branches(), position.branch, branch)),
      );
      dom.header.strip.children[position.branch].focus(NO_SCROLL);
    }
  });
  box.addEventListener(
    "submit",
    (/** @type {TargetedEvent<SubmitEvent, HTMLFormElement>} */ event) => {
      const field = event.target.querySelector("input");
      if (!field) return;
      const value = field.value.trim();
      event.preventDefault();
      if (value) runInspectorAction({ act: "propose", value });
      else field.focus();
    },
  );

  /* -- keyboard -- */
  box.addEventListener("keydown", (/** @type {TargetedEvent<KeyboardEvent>} */ event) => {
    const { target, key } = event;
    const hasModifier = event.ctrlKey || event.metaKey;
    const { inspector } = stage;
    if (target.matches("input:not([type=range]), select") && key !== "Escape") return;
    if ((hasModifier && key === "z") || (key === "Backspace" && !hasModifier)) {
      event.preventDefault();
      return requests.undo();
    }
    if (event.altKey || hasModifier) return;
    if (key === "Escape" && (stage.selected || stage.presentation?.isActive()))
      event.preventDefault(); // don't also close an enclosing dialog
    if (key === "Escape" && inspector.isProposing()) return inspector.propose(false);
    if (key === "Escape" && stage.selected) return actions.close();
    if (key === "Escape" && stage.presentation?.isActive()) return actions.present();
    if (target.matches("input, select")) return;
    const action = getNavigationKeys(target)[key] || getActivation(target, key);
    if (!action) return;
    event.preventDefault();
    action();
  });
  /** @param {any} target */
  function getNavigationKeys(target) {
    const message = target.closest(".msg");
    const inList = target === events.list;
    const onGrip = target.matches(".grip");
    /** @param {number} direction */
    const moveVertically = (direction) => {
      if (message)
        return () =>
          (direction > 0 ? message.nextElementSibling : message.previousElementSibling)?.focus();
      return (inList || onGrip) && (() => player.stepBy(inList ? direction : -direction));
    };
    /** @type {Record<string, false | undefined | (() => unknown)>} */
    const keys = {
      ArrowRight: actions.fwd,
      ArrowLeft: actions.back,
      Home: actions.start,
      End: actions.end,
      ArrowDown: moveVertically(1),
      ArrowUp: moveVertically(-1),
      f: actions.present,
      PageDown: onGrip && (() => player.nextMark(1)),
      PageUp: onGrip && (() => player.nextMark(-1)),
    };
    return keys;
  }
  /**
   * @param {any} target
   * @param {string} key
   */
  function getActivation(target, key) {
    const glyph = [" ", "Enter"].includes(key) && target.closest(".node, .msg");
    if (glyph) return () => glyph.dispatchEvent(new MouseEvent("click", { bubbles: true }));
    return key === " " && !target.closest("button") && actions.play;
  }

  /* -- hovering over messages and nodes -- */
  /** @type {(target: HTMLElement, selector: string) => void} */
  const hover = (target, selector) => stage.hover(getDataset(target.closest(selector)));
  box.addEventListener("pointerover", (/** @type {TargetedEvent<PointerEvent>} */ { target }) =>
    hover(target, "[data-m], [data-at]"),
  );
  box.addEventListener("focusin", (/** @type {TargetedEvent<FocusEvent>} */ { target }) =>
    hover(target, ".cl-moves button"),
  );
  box.addEventListener("pointerleave", () => stage.hover());

  /* -- run and file pickers -- */
  dom.tools.file.addEventListener(
    "change",
    (/** @type {TargetedEvent<Event, HTMLInputElement>} */ { target }) => {
      const [file] = target.files ?? [];
      if (file) stage.links().then((links) => links?.open(file));
      target.value = "";
    },
  );
  const { select, seeds } = dom.header;
  /** @param {object} position */
  const show = (position) => {
    requests.cancel();
    player.pause();
    stage.load({ seed: 0, branch: 0, ...position });
  };
  select.addEventListener("change", () => show({ entry: +select.value }));
  seeds.addEventListener("change", () => show({ seed: +seeds.value }));
}

/** @type {(element: HTMLElement | null) => DOMStringMap | undefined} */
const getDataset = (element) => element?.dataset;
