// Save a compressed snapshot of Pyodide's memory with most of both packages already imported.
// Usage: node pyodide_snapshot.mjs WHEEL OUTPUT

import { readFileSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";

// Pyodide calls C functions through a WebAssembly helper everywhere but on iOS. A snapshot that points
// to the helper crashes there, while one without it works in every browser. Pyodide reads the user
// agent when it is imported.
Object.defineProperty(globalThis, "navigator", { value: { userAgent: "iPhone" } });
const { loadPyodide } = await import("pyodide");

const [wheel, output] = process.argv.slice(2);
const python = await loadPyodide({ env: { PYTHONHASHSEED: "0" }, _makeSnapshot: true });
python.unpackArchive(new Uint8Array(readFileSync(wheel)), "wheel");
// Pyodide can't load a snapshot of more than its initial 30 MB, and the challenges would need more.
python.runPython(`
import consensus_lab.widgets.requests.dispatch, consensus_lab.widgets.requests.runs
import consensus_book.chapters.paxos, consensus_book.chapters.replication
import consensus_book.grading.editor.checking`);
writeFileSync(output, gzipSync(python.makeMemorySnapshot()));
