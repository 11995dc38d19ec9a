/* What is printed. Paper can't scroll, so it has a whole diagram, and a saved page's every caption. */

import { type ElementRef, useEvent } from "../ui/hooks.ts";
import { type Context, type Frame, isDiagram } from "../views/view.ts";
import { createView } from "../views/views.ts";

// In pixels. A row is scaled to the paper's width.
const WIDTH = { usual: 800, most: 960 };
const HEIGHT_PER_NODE = 75;

/** Return copies of a diagram's window, which continue one another up to a frame's step. */
function drawRows(context: Context, frame: Frame) {
  const maxHeight = HEIGHT_PER_NODE * (context.run.nodeCount + 2);
  const layOut = (width: number) => createView({ ...context, width, maxHeight });
  let view = layOut(WIDTH.usual);
  const wholeWidth = WIDTH.usual + view.panRange!;
  if (view.panRange) view = layOut(Math.min(wholeWidth + 1, WIDTH.most));
  const isWhole = context.isDetailed || frame.u >= context.run.displayEnd;
  const end = isWhole ? view.panRange! : view.follow!(frame.u);
  return Array.from({ length: 1 + Math.ceil(end / view.stride!) }, (_, row) => {
    view.draw({ ...frame, pan: row * view.stride! });
    return view.el.cloneNode(true);
  });
}

/** While the page is printed, give a picture's element the rows of its diagram. */
export function usePaper(ref: ElementRef, getContext: () => Context, frame: Frame) {
  const clear = () => ref.current!.querySelector(".cl-paper-rows")?.remove();
  useEvent(window, "afterprint", clear);
  useEvent(window, "beforeprint", () => {
    if (!isDiagram(getContext())) return;
    const rows = document.createElement("div");
    rows.className = "cl-paper-rows";
    rows.append(...drawRows(getContext(), frame));
    clear();
    ref.current!.append(rows);
  });
}

/** The captions of a saved page, with that of the picture in bold. */
export const PaperSteps = ({ captions, current }: { captions: string[]; current: number }) => (
  <figure class="cl-paper-steps">
    <ol>
      {captions.map((text, i) => (
        <li>{i === current ? <b>{text}</b> : text}</li>
      ))}
    </ol>
  </figure>
);
