/* The bundle of the library's widgets, by kind. */

import { Experiment } from "./experiment/experiment.tsx";
import { Figure } from "./figure/figure.tsx";
import { Stage } from "./stage/stage.tsx";
import { StateGraph } from "./state_graph/state_graph.tsx";
import { createMount } from "./ui/mount.tsx";

export const mount = createMount({
  figure: Figure,
  stage: Stage,
  state_graph: StateGraph,
  experiment: Experiment,
});
