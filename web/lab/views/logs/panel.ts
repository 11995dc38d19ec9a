/*
 * The table of logs by itself, with a name before each row, for a picture that draws the servers
 * elsewhere. The cluster board and the Raft playground use it.
 */

import type { Focus } from "../../scene/types.ts";
import { attrs, g, svg } from "../svg.ts";
import type { Context } from "../view.ts";
import { createTable } from "./table.ts";

// In pixels.
const HEADING_HEIGHT = 22;
const MIN_PITCH = 54;
const ROW_GAP = 3;
export const NAME_WIDTH = 26;

interface PanelOptions {
  width: number;
  /** The distance from one row to the next. */
  rowPitch: number;
  /** Defaults to as many as fit. */
  maxColumns?: number;
}

/**
 * Return the panel's number of columns, its height, and a function that draws it after step k, with
 * its corner at the origin.
 */
export function createLogPanel(context: Pick<Context, "run" | "ruler">, options: PanelOptions) {
  const { run, ruler } = context;
  const { width, rowPitch, maxColumns = Infinity } = options;
  const { servers } = run.logs!;
  const columns = Math.min(Math.floor((width - NAME_WIDTH) / MIN_PITCH), maxColumns);
  const height = rowPitch - ROW_GAP;
  const getRowY = (node: number) => HEADING_HEIGHT + servers.indexOf(node) * rowPitch + height / 2;
  const pitch = (width - NAME_WIDTH) / columns;
  const grid = { left: NAME_WIDTH, top: HEADING_HEIGHT, columns, pitch, height, getRowY };
  const table = createTable(context, grid);

  function drawName(node: number) {
    const name = ruler.truncate(run.names[node], NAME_WIDTH - 2, 15, 650);
    return svg("text.owner", attrs({ x: NAME_WIDTH / 2, y: getRowY(node) + 5 }), name);
  }
  return {
    columns,
    height: HEADING_HEIGHT + servers.length * rowPitch,
    draw: (k: number, named?: Focus["fields"]) => g(servers.map(drawName), table.draw(k, named)),
  };
}
