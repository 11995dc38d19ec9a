/* Types for the book's games and exercises. */

/** The book's additions to the modules that can be loaded by name. */
interface Modules {
    listing: typeof import("./listings/listing/listing.js");
    exercise: typeof import("./exercises/exercise/exercise.js");
    editor: { createEditor: CreateEditor };
    pyodide_client: typeof import("./hosts/pyodide_client.js");
}
interface Load {
    (name: `listing_${string}`): Promise<{ default: ExercisePayload }>;
}
/** The book's additions to the replies from Python. */
interface Reply {
    status?: GameStatus;
    hint?: { event: Move; why: string } | null;
    check?: CheckResult;
    progress?: string;
    excerpt?: RaftExcerpt;
    stage?: StagePayload;
}

interface EditorOptions {
    label: string;
    hint?: string;
    /** Text that differs from this is highlighted. */
    original?: string;
    onchange: () => void;
    onsubmit: () => void;
}
type CreateEditor = (parent: HTMLElement, options: EditorOptions) => Editor;
interface Editor {
    /** Setting it is an edit, which can be undone. */
    text: string;
    /** Start over with a different document. */
    load(text: string): void;
    /** Highlight the lines that ran, until the next edit. */
    trace(lines: TracedLine[]): void;
    /** Show an error at a line, or clear it if `line` is null. */
    mark(line?: number | null, message?: string): void;
    destroy(): void;
}

interface TracedLine {
    line: number;
    values: HTMLElement | null;
    /** Whether this line decided what the step did. */
    isKey: boolean;
}
/** Code that a reader can start from. */
interface Template {
    /** Identifies its draft. Empty for the starter code. */
    name: string;
    title?: string;
    about?: string;
    code: string;
    /** Values for the form. */
    system?: Record<string, unknown>;
    /** The recorded result of checking `code`. */
    result?: CheckResult;
}
interface SavedCode {
    text: string;
    property: string;
    /** Earlier versions, oldest first. */
    backups: string[];
    /** Whether the last call of `save` worked. */
    isSaved(): boolean;
    backUp(code: string | null): void;
    /** Remove and return the newest backup. The current code goes last in line to be restored. */
    takeBackup(): string;
    /** Save, and back up whatever another tab has stored since the last `sync`. */
    save(): void;
    /** Adopt another tab's changes. */
    sync(): void;
}

/** The outcome of an event in the adversary game, as [kind, value]. */
type EventOutcome = ["bivalent" | "univalent" | "decided" | "stuck" | "unknown", string | null];
interface GameStatus {
    state: EventOutcome[0];
    caption: string;
    moves: [Move, EventOutcome[]][];
    oldest: PendingEvent | null;
    kept: number;
    rounds: number;
    round: [number, number];
}
interface PendingEvent {
    event: Move;
    waits: number;
}

/** The status of one case or property. */
type Status = "holds" | "violated" | "inconclusive";
interface CheckResult {
    kind: "passed" | "violated" | "unreachable" | "inconclusive" | "error";
    headline: string;
    why: string;
    line?: number | null;
    lines?: [Status, string][];
    can_resume?: boolean;
    stage?: CheckStage | null;
    hint?: string;
    /** How an edited listing compares with the printed one. */
    comparison?: string;
}
interface CheckStage extends Pick<FigurePayload, "fields" | "roles"> {
    /** `step` is where things went wrong. */
    entries: (StagePayload["entries"][number] & { step?: number })[];
}

interface AdversaryGamePayload {
    title: string;
    opponents: { name: string; about: string; stage: StagePayload; status: GameStatus }[];
}

/** Something the reader did in the Raft playground. See raft_live.py. */
interface RaftAction {
    kind: string;
    node?: number;
    to?: number;
}
/** Everything that determines a run of the Raft playground. */
interface RaftSpec {
    rule: string;
    servers: number;
    randomized: boolean;
    seed: number;
    actions: (RaftAction & { time: number })[];
}
/** The part of a run from time `start` to `end`. */
interface RaftExcerpt {
    spec: RaftSpec;
    start: number;
    end: number;
    scene: Scene;
    networks: { time: number; isolated: number[]; blocked: number[][]; cut: number[][] }[];
    notes: { time: number; text: string; mission: string | null }[];
}
interface RaftPayload {
    servers: number[];
    rules: string[];
    missions: { id: string; title: string; hint: string }[];
    excerpt: RaftExcerpt;
}
interface ExercisePayload {
    name: string;
    title: string;
    task: string;
    /** The starter code comes first. */
    templates: Template[];
    /** For a listing, its printed code and a few words on what is checked. */
    original?: string;
    scope?: string;
    bounds?: string[];
    /** The earlier steps whose code this one starts from, latest first. */
    follows?: string[];
    solution?: string;
    budgets?: {
        name: string;
        label: string;
        choices: unknown[];
        labels: string[];
        default: unknown;
    }[];
    /** An example custom property. Omitted if the exercise has fixed properties. */
    example?: string;
}
interface DuelPayload {
    title: string;
    modes: { name: string; about: string; clock: boolean; start: Scene; shows: string }[];
    packed: string;
}
