/** A DOM event with a typed target. */
type TargetedEvent<Kind extends Event, Target extends Element = HTMLElement> = Kind & {
    target: Target;
};

/** A class of configurations with the same valency, decisions and verdict. */
interface GraphKind {
    valency: string[] | null;
    decided: string[];
    sign: "" | "none" | "ne";
    label: string;
    caption: string;
    count: number;
}
/** A recorded run and the search tree nodes it visits. */
interface RecordedPath {
    passes: number[];
    scene: Scene;
}
interface GraphPayload {
    title: string;
    caption: string;
    names: string[];
    values: [string, number][];
    kinds: GraphKind[];
    layers: number[];
    kind: number[];
    count: number[] | null;
    two_way: [number, string][];
    states: string[];
    nodes: number[][];
    labels: string[];
    edges: number[][];
    rows: unknown[];
    tree: number[];
    inside: number[];
    run: RunJson;
    recorded: RecordedPath[];
}
type Point = [number, number];
type Graph = ReturnType<typeof import("./state_graph/graph.js").createGraph>;
