import assert from "node:assert/strict";
import { test } from "node:test";
import {
    decodeProtocol,
    encodeProtocol,
} from "../../../book/src/consensus_book/exercises/exercise/share_link.js";
import * as share from "../../../consensus_lab/widgets/stage/lazy/share.js";

const SETTINGS = [
    { name: "n", choices: [1, 2, 3] },
    { name: "network", choices: ["reliable", "lossy"] },
];
const CODE = 'class Mine(Node):\n    """<script>alert(1)</script> ü \u{1f600}"""\n';

test("code and settings round-trip", async () => {
    const text = await encodeProtocol(share, { code: CODE, system: { n: 2, network: 1 } });
    assert.match(text, /^[\w.-]+$/);
    const { code, system } = await decodeProtocol(share, text, SETTINGS);
    assert.deepEqual([code, system], [CODE, { n: 2, network: 1 }]);
});

test("encodeProtocol accepts at most 20,000 characters", async () => {
    const code = Array.from({ length: 2000 }, (_, i) => `x = ${i % 7}...`.padEnd(10)).join("");
    assert.equal(code.length, 20_000);
    const text = await encodeProtocol(share, { code, system: {} });
    assert.equal((await decodeProtocol(share, text, SETTINGS)).code, code);
    assert.throws(
        () => encodeProtocol(share, { code: `${code}.`, system: {} }),
        /too long for a link/,
    );
});

test("decodeProtocol ignores unknown settings", async () => {
    const system = { n: 9, network: "lossy", __proto__: { n: 1 }, crashes: 1 };
    const text = await share.encode({ own: { code: "x", system } });
    assert.deepEqual((await decodeProtocol(share, text, SETTINGS)).system, {});
});

test("decodeProtocol reports corrupted links with a readable error", async () => {
    const valid = await encodeProtocol(share, { code: CODE, system: {} });
    const malformed = [{}, { own: 1 }, { own: { code: 7 } }, { own: { code: "x".repeat(20_001) } }];
    const texts = ["", "1.", "2.abc", "1.%%%", "9".repeat(30_000)];
    for (const data of malformed) texts.push(await share.encode(data));
    let seed = 1;
    const random = (limit) => (seed = (seed * 48271) % 2147483647) % limit;
    for (let i = 0; i < 300; i++) {
        const index = random(valid.length);
        const character = "AZaz09-_.%"[random(10)];
        texts.push(valid.slice(0, index) + character + valid.slice(index + random(3)));
    }
    for (const text of texts) {
        const result = await decodeProtocol(share, text, SETTINGS).catch((error) => error);
        if (result instanceof Error)
            assert.match(result.message, /^This link .*\. Your code is unchanged\.$/);
        else assert.equal(result.code, CODE);
    }
});
