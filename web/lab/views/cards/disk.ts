/* The sign for a field that is on disk. */

import { attrs, path, svg } from "../svg.ts";

export const drawDisk = () =>
  path("disk", "M-5-3.5a5 2 0 0 0 10 0a5 2 0 0 0-10 0v7a5 2 0 0 0 10 0v-7M-5 0a5 2 0 0 0 10 0");

export const drawDiskKey = () => [drawDisk(), svg("text", attrs({ x: 10, y: 4.5 }), "on disk")];
