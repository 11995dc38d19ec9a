/* The bundle of the library's widgets, by kind. */

import { Figure } from "./figure/figure.tsx";
import { Stage } from "./stage/stage.tsx";
import { createMount } from "./ui/mount.tsx";

export const mount = createMount({
  figure: Figure,
  stage: Stage,
});
