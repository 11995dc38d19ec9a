/* The payloads that predict.py builds. */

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
  correct: number[];
  answer: string;
  /** The grades of wrong answers. Null stands for any other answer. */
  wrong: [number | null, Grade][];
}

export interface PredictPayload {
  name: string;
  prompt: string;
  why: string;
  choices?: (Choice & Grade)[];
  selection?: Selection;
  beliefs: Record<string, string>;
  /** The figure that refutes each belief. The figure of `selection` has the empty name. */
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
