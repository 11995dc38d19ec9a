interface OverlayParts {
    ballots?: BallotsPart;
}

interface BallotsPart extends OverlayPart {
    /** The step at which each ballot started. */
    opened: number[];
    acceptors: number[];
    /**
     * Promises and votes: row, node, step sent, step first received, and value (null for a
     * promise).
     */
    grants: [number, number, number, number | null, string | null][];
    /** Step, row, kind, nodes, value. */
    quorums: [number, number, "prepared" | "chosen" | "known", number[], string | null][];
    /** Status changes: step, row, status text and proposed value. */
    statuses: [number, number, string, string | null][];
}
