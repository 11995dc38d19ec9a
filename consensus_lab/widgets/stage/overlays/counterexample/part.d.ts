interface OverlayParts {
    annotation?: CounterexamplePart;
}

/** Annotations for a run that never terminates or violates a property. */
interface CounterexamplePart extends OverlayPart {
    caption: string;
    /** The steps at which the cycle begins and ends, if the run can repeat forever. */
    cycle?: [number, number];
    /** The steps that cause the violation: removing any one of them avoids it. */
    needed?: number[] | null;
    /** Decisive steps and their labels. */
    marks?: [number, string][];
    /** The index of the branch that avoids the violation. */
    alternative?: number;
    /** The scene of that branch, if it hasn't been added to the stage yet. */
    branch?: Scene;
}
