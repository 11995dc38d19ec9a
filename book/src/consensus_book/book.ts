/* The entry point of the `book` bundle: the book's questions, exercises and games. */

import { createMount } from "#widgets/ui/mount.tsx";
import { Exercise } from "./grading/editor/exercise.tsx";
import { Listing } from "./grading/editor/listing.tsx";
import { OutcomeView } from "./grading/editor/outcome_view.tsx";
import { Game } from "./games/game.tsx";
import { Derive } from "./chapters/paxos/derive/derive.tsx";
import { Predict } from "./questions/predict.tsx";
import { Quiz } from "./questions/quiz.tsx";
import { RaftLab } from "./chapters/replication/raft_lab/raft_lab.tsx";
import { Majorities } from "./chapters/voting/majorities/majorities.tsx";
import { LinearizationPoints } from "./chapters/replication/linearization_points/linearization_points.tsx";

export { openEditor } from "./grading/editor/listing.tsx";

export const mount = createMount({
  predict: Predict,
  quiz: Quiz,
  derive: Derive,
  adversary_game: Game,
  raft_lab: RaftLab,
  majorities: Majorities,
  linearization_points: LinearizationPoints,
  exercise: Exercise,
  listing: Listing,
  outcome: OutcomeView,
});
