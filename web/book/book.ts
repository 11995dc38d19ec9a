/* The entry point of the `book` bundle: the book's questions, exercises and games. */

import { h } from "preact";
import { createMount } from "#lab/ui/mount.tsx";
import { ExerciseEditor, type ExerciseEditorProps } from "./editor/exercise.tsx";
import { Listing } from "./editor/listing.tsx";
import { OutcomeView } from "./editor/outcome_view.tsx";
import { Game } from "./games/game.tsx";
import { Derive } from "./derive/derive.tsx";
import { Predict } from "./questions/predict.tsx";
import { Quiz } from "./questions/quiz.tsx";
import { PlaygroundOffer } from "./raft_lab/offer.tsx";
import { RaftLab } from "./raft_lab/raft_lab.tsx";
import { Majorities } from "./majorities/majorities.tsx";
import { LinearizationPoints } from "./linearization_points/linearization_points.tsx";

export { openEditor } from "./editor/listing.tsx";

/** An editor whose Raft, once it has passed, can be run in the playground. */
const EditorWithPlayground = (props: ExerciseEditorProps) =>
  h(ExerciseEditor, { ...props, runOffer: PlaygroundOffer });

export const mount = createMount({
  predict: Predict,
  quiz: Quiz,
  derive: Derive,
  adversary_game: Game,
  raft_lab: RaftLab,
  majorities: Majorities,
  linearization_points: LinearizationPoints,
  exercise: EditorWithPlayground,
  listing: Listing,
  outcome: OutcomeView,
});
