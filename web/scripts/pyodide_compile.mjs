// Run tools/pyodide_compile.py in Pyodide, whose bytecode differs from that of the build's Python.
// Usage: node web/scripts/pyodide_compile.mjs FOLDER

import { readFileSync } from "node:fs";
import { loadPyodide } from "pyodide";

const python = await loadPyodide({ env: { PYTHONHASHSEED: "0" } });
python.mountNodeFS("/archives", process.argv[2]);
try {
  python.runPython(readFileSync("tools/pyodide_compile.py", "utf8"), {
    globals: python.toPy({ __name__: "__main__" }),
    filename: "tools/pyodide_compile.py",
  });
} catch (error) {
  console.error(error.message); // Python's traceback. Node would add Pyodide's minified source.
  process.exitCode = 1;
}
