/* The entry point of the `book` bundle: the book's questions, exercises and games. */

import { createMount } from "#widgets/ui/mount.tsx";
import { Exercise } from "./exercises/exercise/exercise.tsx";
import { Listing } from "./listings/listing/listing.tsx";
import { AdversaryGame } from "./flp/adversary_game/adversary_game.tsx";
import { Derive } from "./paxos/derive/derive.tsx";
import { Duel } from "./paxos/duel/duel.tsx";
import { Predict } from "./questions/predict/predict.tsx";
import { Quiz } from "./questions/predict/quiz.tsx";
import { Review } from "./questions/predict/review.tsx";
import { RaftLab } from "./replication/raft_lab/raft_lab.tsx";
import { Majorities } from "./voting/majorities/majorities.tsx";

export { openEditor } from "./listings/listing/listing.tsx";

export const mount = createMount({
  predict: Predict,
  review: Review,
  quiz: Quiz,
  derive: Derive,
  adversary_game: AdversaryGame,
  duel: Duel,
  raft_lab: RaftLab,
  majorities: Majorities,
  exercise: Exercise,
  listing: Listing,
});
