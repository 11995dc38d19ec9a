/* The reader's best score against each opponent. */

/** @typedef {{ kept: number, rounds: number, stuck?: boolean }} GameScore */

import { isRecord } from "#widgets/shared/store.js";
import { pluralize } from "#widgets/shared/text.js";

/** @type {(score: any) => boolean} */
const isScore = (score) =>
  isRecord(score) && Number.isFinite(score.kept) && Number.isFinite(score.rounds);
/**
 * Drop invalid entries from the stored scores.
 * @type {(best: Record<string, any>) => Record<string, GameScore>}
 */
export const sanitizeScores = (best) =>
  Object.fromEntries(Object.entries(best).filter(([, score]) => isScore(score)));

/** @type {(score: GameScore, other?: GameScore) => boolean} */
export const isBetter = (score, other) =>
  !other ||
  (score.stuck ?? false) > (other.stuck ?? false) ||
  (!other.stuck === !score.stuck &&
    (score.rounds > other.rounds || (score.rounds === other.rounds && score.kept > other.kept)));

/** @type {(score: GameScore) => string} */
export const formatScore = ({ kept, rounds, stuck }) =>
  `${stuck ? "stuck forever after " : ""}${pluralize(kept, "event")}, ${pluralize(rounds, "round")}`;
