import assert from "node:assert/strict";
import test from "node:test";
import { createPlayback } from "../../../consensus_lab/widgets/figure/playback.js";

globalThis.matchMedia = () => ({ matches: true }); // With reduced motion, a skip takes no time.
globalThis.IntersectionObserver = class {
    observe() {}
};

test("Previous and Next go to the nearest stop in their direction", () => {
    const playback = createPlayback(null, { last: () => 3, onmove() {}, ontoggle() {} });
    const skip = (position, direction) => {
        playback.seek(position);
        playback.skip(direction);
        return playback.position;
    };
    assert.deepEqual([skip(0, -1), skip(1.5, -1), skip(2, -1)], [0, 1, 1]);
    assert.deepEqual([skip(1, 1), skip(1.5, 1), skip(3, 1)], [2, 2, 3]);
});
