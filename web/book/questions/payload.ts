/* What Python sends to a question. consensus_book/questions/payload.py has the same types. */

export interface Choice {
  text: string;
  correct: boolean;
}

/** The grade of a prediction. `wrong` names the misconception behind it, and `why` refutes it. */
export interface Grade {
  correct: boolean;
  wrong?: string | null;
  why?: string;
}

/** A question answered by selecting a message or a step in a figure. */
export interface Selection {
  kind: "msg" | "step";
  /** The numbers of the messages or steps that count as correct. */
  correct: number[];
  /** The correct answer as text. */
  answer: string;
  /** Pairs of a wrong message or step and its grade. Null covers those that aren't listed. */
  wrong: [number | null, Grade][];
}

export interface PredictPayload {
  name: string;
  prompt: string;
  why: string;
  choices?: (Choice & Grade)[];
  selection?: Selection;
  /** The sentence that states each misconception, by the name that `Grade.wrong` has. */
  beliefs: Record<string, string>;
  /**
   * A compressed record of figures. Each key is the name of the misconception that the figure
   * refutes, except for "", which holds the figure that the reader selects in.
   */
  packed: string;
}

export interface QuizQuestion {
  name: string;
  prompt: string;
  choices: Choice[];
  why: string;
  topic: string;
  /** The page that teaches the topic. */
  page: string;
}
