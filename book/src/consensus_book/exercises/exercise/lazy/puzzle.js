/*
 * Parsons puzzle: the reader arranges shuffled lines by tapping, dragging or using the keyboard.
 * It implements the Editor interface, so the exercise only sees source text.
 */

import { attrs, getActiveElement, h, SUPPRESS_SHORTCUTS, NO_SCROLL } from "#widgets/shared/dom.js";
import { icon } from "#widgets/shared/glyphs.js";
import { clamp } from "#widgets/shared/values.js";
import { createDrag } from "../drag.js";
import { parseArrangement, MAX_DEPTH, guessDepth, toSource } from "../arrangement.js";

/**
 * The [row, indentation] offset for each arrow key.
 * @type {Record<string, [number, number]>}
 */
const ARROWS = { ArrowUp: [-1, 0], ArrowDown: [1, 0], ArrowLeft: [0, -1], ArrowRight: [0, 1] };

const KEYBOARD_HELP =
  "Keyboard: Enter adds or selects a line, the arrow keys move it, and Delete removes it.";

/**
 * Collapse blank lines to save space.
 * @type {(code: string) => string}
 */
const compact = (code) =>
  code
    .trimEnd()
    .replace(/\n+(?= )/g, "\n")
    .replace(/\n{3,}/g, "\n\n");

/**
 * @param {HTMLElement} parent
 * @param {EditorOptions} options
 * @param {Puzzle} puzzle
 */
export function createPuzzle(parent, { text, label, onchange, onsubmit }, puzzle) {
  const { given: prefix, pieces } = puzzle;
  let placed = parseArrangement(puzzle, text);
  /**
   * The piece that the arrow keys move.
   * @type {number | null}
   */
  let selected = null;
  /**
   * A piece and its error message.
   * @type {[number, string] | null}
   */
  let error = null;

  const rows = pieces.map((piece, i) =>
    h(
      "li.cl-piece",
      attrs({ "data-piece": i }),
      h("span.cl-grip", attrs({ "aria-hidden": "true" })),
      h("button.cl-line", attrs({ type: "button" }), piece),
    ),
  );
  /** @param {number} piece */
  const getLineButton = (piece) => /** @type {HTMLElement} */ (rows[piece].lastElementChild);
  const announcer = h("span.vh", attrs({ role: "status" }));
  const program = h("ol.cl-program", attrs({ "aria-label": label }));
  const pool = h("ul.cl-pool", attrs({ "aria-label": "Lines to choose from" }));
  /** @type {(name: string, text: string, arrow: string) => any} */
  const createButton = (name, text, arrow) =>
    h(
      "button",
      attrs({ type: "button", "data-arrow": arrow, title: text, "aria-label": text }),
      icon(name),
    );
  const tools = h(
    "div.cl-line-tools",
    attrs({ role: "group", "aria-label": "Move the line" }),
    createButton("back", "Decrease indent", "ArrowLeft"),
    createButton("fwd", "Increase indent", "ArrowRight"),
    createButton("down", "Up", "ArrowUp"),
    createButton("down", "Down", "ArrowDown"),
    createButton("close", "Remove", "Delete"),
  );
  const poolLabel = h("p.cl-pool-label");
  const root = h(
    "div.cl-puzzle",
    attrs(SUPPRESS_SHORTCUTS),
    h("pre.cl-given", compact(prefix)),
    program,
    tools,
    poolLabel,
    pool,
    h("p.cl-keys", KEYBOARD_HELP),
    announcer,
  );

  /* -- Rendering -- */
  /** @param {number} piece */
  const indexOf = (piece) => placed.findIndex((line) => line.piece === piece);
  function draw() {
    const focused = getActiveElement(root);
    program.replaceChildren(
      ...placed.map(({ piece, depth }) => {
        const row = rows[piece];
        row.style.setProperty("--depth", `${depth}`);
        getLineButton(piece).setAttribute("aria-pressed", `${piece === selected}`);
        row.querySelector(".cl-line-error")?.remove();
        if (error?.[0] === piece) row.append(h("p.cl-line-error", error[1]));
        return row;
      }),
    );
    if (!placed.length) program.append(h("li.cl-empty", "Tap a line below to add it."));
    const unused = rows.filter((_, piece) => indexOf(piece) < 0);
    for (const row of unused) {
      row.style.removeProperty("--depth");
      row.lastElementChild.removeAttribute("aria-pressed");
      row.querySelector(".cl-line-error")?.remove();
    }
    pool.replaceChildren(...unused);
    poolLabel.textContent = unused.length
      ? "Lines to choose from. You won’t need all of them."
      : "";
    tools.hidden = selected === null;
    if (root.contains(focused)) focused.focus(NO_SCROLL);
  }
  function handleChange() {
    error = null;
    draw();
    onchange();
  }
  /** @param {number} piece */
  function announce(piece) {
    const index = indexOf(piece);
    const position = index < 0 ? "removed" : `line ${index + 1}, indented ${placed[index].depth}`;
    announcer.textContent = `${pieces[piece]}: ${position}`;
  }

  /* -- Actions -- */
  /**
   * Insert a piece after the selected line.
   * @param {number} piece
   */
  function add(piece) {
    const index = (selected === null ? placed.length : indexOf(selected) + 1) || placed.length;
    const depth = guessDepth(puzzle, placed[index - 1], piece);
    const next = /** @type {HTMLElement | null} */ (
      (rows[piece].nextElementSibling ?? rows[piece].previousElementSibling)?.lastElementChild
    );
    placed.splice(index, 0, { piece, depth });
    selected = piece;
    handleChange();
    announce(piece);
    (next ?? getLineButton(piece)).focus(NO_SCROLL);
  }
  /** @param {number} piece */
  function remove(piece) {
    const index = indexOf(piece);
    placed.splice(index, 1);
    selected = null;
    handleChange();
    announce(piece);
    const neighbor = placed[Math.min(index, placed.length - 1)];
    getLineButton(neighbor ? neighbor.piece : piece).focus(NO_SCROLL);
  }
  /** @param {number} piece @param {number} rowOffset @param {number} depthOffset */
  function moveBy(piece, rowOffset, depthOffset) {
    const index = indexOf(piece);
    moveTo(piece, index + rowOffset, placed[index].depth + depthOffset);
    announce(piece);
  }
  /** @param {number} piece @param {number} index @param {number} depth */
  function moveTo(piece, index, depth) {
    const from = indexOf(piece);
    if (from >= 0) placed.splice(from, 1);
    placed.splice(clamp(index, 0, placed.length), 0, { piece, depth: clamp(depth, 0, MAX_DEPTH) });
    handleChange();
  }
  /** @param {string} key @param {number} piece */
  function applyKey(key, piece) {
    if (key === "Delete" || key === "Backspace") remove(piece);
    else moveBy(piece, ...ARROWS[key]);
  }
  /** @param {Element} target */
  const pieceAt = (target) => {
    const row = /** @type {HTMLElement | null} */ (target.closest(".cl-piece"));
    return row ? Number(row.dataset.piece) : null;
  };

  root.addEventListener("click", (/** @type {TargetedEvent<MouseEvent>} */ { target }) => {
    const arrow = /** @type {HTMLElement | null} */ (target.closest("[data-arrow]"));
    if (arrow && selected !== null) return applyKey(arrow.dataset.arrow ?? "", selected);
    const piece = target.closest(".cl-line") && pieceAt(target);
    if (piece === null) return;
    if (indexOf(piece) < 0) return add(piece);
    selected = selected === piece ? null : piece;
    draw();
  });
  root.addEventListener("keydown", (/** @type {TargetedEvent<KeyboardEvent>} */ event) => {
    const { key, target } = event;
    if (key === "Enter" && (event.ctrlKey || event.metaKey)) onsubmit();
    else if (key === "Escape" && selected !== null) selected = null;
    else if (
      target.closest(".cl-line") &&
      (key in ARROWS || key === "Delete" || key === "Backspace")
    )
      handleLineKey(key, target);
    else return;
    event.preventDefault();
    event.stopPropagation(); // Otherwise a notebook would run or leave the cell.
    if (key === "Escape") draw();
  });
  /**
   * Handle an arrow or delete key on the focused line.
   * @param {string} key
   * @param {Element} target
   */
  function handleLineKey(key, target) {
    const piece = Number(pieceAt(target));
    const isPlaced = indexOf(piece) >= 0;
    const isHorizontal = key === "ArrowLeft" || key === "ArrowRight";
    if (isPlaced && (piece === selected || isHorizontal || !(key in ARROWS))) applyKey(key, piece);
    else if (isHorizontal && selected !== null) moveBy(selected, ...ARROWS[key]);
    else if (key in ARROWS && !isHorizontal) {
      const lines = [...root.querySelectorAll(".cl-line")];
      lines[lines.indexOf(target) + ARROWS[key][0]]?.focus();
    }
  }
  const drag = createDrag(root, {
    program,
    pieceAt,
    depthOf: (piece) => placed[indexOf(piece)]?.depth ?? 0,
    pickUp(piece) {
      selected = piece;
      draw();
    },
    moveTo,
    dropOutside: (piece) => indexOf(piece) >= 0 && remove(piece),
  });

  parent.append(root);
  draw();
  return {
    get text() {
      return toSource(puzzle, placed);
    },
    set text(source) {
      placed = parseArrangement(puzzle, source);
      selected = null;
      handleChange();
    },
    /** @param {number | null} [line] @param {string} [text] */
    mark(line, text = "") {
      const index = (line ?? 0) - prefix.split("\n").length - 1;
      error = line && placed[index] ? [placed[index].piece, text] : null;
      draw();
    },
    destroy() {
      drag.destroy();
      root.remove();
    },
  };
}
