// Run Python code from standard input in Pyodide, with the current directory on its path.

import { text } from "node:stream/consumers";
import { loadPyodide } from "pyodide";

const env = { HOME: "/", PYTHONHASHSEED: "7", PYTHONDONTWRITEBYTECODE: "1" };
const python = await loadPyodide({ env });
python.mountNodeFS("/repository", process.cwd());
python.runPython('import sys; sys.path.insert(0, "/repository")');
python.runPython(await text(process.stdin));
