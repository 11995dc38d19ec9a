// Save a compressed snapshot of Pyodide's memory with the request handlers already imported.
// Usage: node pyodide_snapshot.mjs WHEEL OUTPUT

import { readFileSync, writeFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { loadPyodide } from "pyodide";

const [wheel, output] = process.argv.slice(2);
const python = await loadPyodide({ env: { PYTHONHASHSEED: "0" }, _makeSnapshot: true });
python.unpackArchive(new Uint8Array(readFileSync(wheel)), "wheel");
python.runPython("import consensus_book.handlers");
writeFileSync(output, gzipSync(python.makeMemorySnapshot()));
