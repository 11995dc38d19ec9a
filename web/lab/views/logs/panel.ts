/*
 * The table of logs by itself, with a name before each row, for a picture that draws the servers
 * elsewhere. The cluster board and the Raft playground use it.
 */

import type { Focus } from "../../scene/types.ts";
import { shortenNames } from "../../shared/fitting.ts";
import { clamp } from "../../shared/values.ts";
import { formatId, measureId } from "../nodes.ts";
import { attrs, g, svg } from "../svg.ts";
import type { Context } from "../view.ts";
import { createTable } from "./table.ts";

// In pixels.
const HEADING_HEIGHT = 22;
const MIN_PITCH = 54;
const ROW_GAP = 3;
const NAME = { minWidth: 26, padding: 10, maxShare: 0.4 }; // The share is of the picture's width.

interface PanelOptions {
  width: number;
  /** The distance from one row to the next. */
  rowPitch: number;
  /** Defaults to as many as fit. */
  maxColumns?: number;
  nameWidth?: number;
}

type PanelContext = Pick<Context, "run" | "ruler">;

/** Return the width of the column of names, in a picture of some width. */
export function measureNames(context: PanelContext, width: number) {
  const { run, ruler } = context;
  const widths = run.logs!.servers.map(
    (node) => ruler.width(run.names[node], 15, 650) + measureId(context, node),
  );
  return clamp(Math.ceil(Math.max(...widths)) + NAME.padding, NAME.minWidth, NAME.maxShare * width);
}

/**
 * Return the panel's number of columns, its height, and a function that draws it after step k, with
 * its corner at the origin.
 */
export function createLogPanel(context: PanelContext, options: PanelOptions) {
  const { run, ruler } = context;
  const {
    width,
    rowPitch,
    maxColumns = Infinity,
    nameWidth = measureNames(context, width),
  } = options;
  const { servers } = run.logs!;
  const columns = Math.min(Math.floor((width - nameWidth) / MIN_PITCH), maxColumns);
  const height = rowPitch - ROW_GAP;
  const getRowY = (node: number) => HEADING_HEIGHT + servers.indexOf(node) * rowPitch + height / 2;
  const pitch = (width - nameWidth) / columns;
  const grid = { left: nameWidth, top: HEADING_HEIGHT, columns, pitch, height, getRowY };
  const table = createTable(context, grid);

  const idWidth = measureId(context, servers.at(-1)!);
  const names = shortenNames(run.names, ruler.within(nameWidth - idWidth - NAME.padding, 15, 650));

  function drawName(node: number) {
    const y = getRowY(node) + 5;
    const id = formatId(run, node);
    return [
      svg("text.owner", attrs({ x: (nameWidth - idWidth) / 2, y }), names[node]),
      id ? svg("text.node-id", attrs({ x: nameWidth - idWidth + 2, y }), id) : null,
    ];
  }
  return {
    columns,
    height: HEADING_HEIGHT + servers.length * rowPitch,
    draw: (k: number, named?: Focus["fields"]) => g(servers.map(drawName), table.draw(k, named)),
  };
}
