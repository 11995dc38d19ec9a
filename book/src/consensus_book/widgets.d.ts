/* Types for the book's games and exercises. */

/** The book's additions to the modules that can be loaded by name. */
interface Modules {
    pyodide_client: typeof import("./hosts/pyodide_client.js");
}
/** The book's additions to the replies from Python. */
interface Reply {
    status?: GameStatus;
    hint?: { event: Move; why: string } | null;
    excerpt?: RaftExcerpt;
    stage?: StagePayload;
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
interface DuelPayload {
    title: string;
    modes: { name: string; about: string; clock: boolean; start: Scene; shows: string }[];
    packed: string;
}
