// Run Python code from standard input in Pyodide, with both packages on its path.

import { text } from "node:stream/consumers";
import { loadPyodide } from "pyodide";

const env = { HOME: "/", PYTHONHASHSEED: "7", PYTHONDONTWRITEBYTECODE: "1" };
const python = await loadPyodide({ env });
python.mountNodeFS("/repository", process.cwd());
python.runPython('import sys; sys.path[:0] = "/repository", "/repository/book/src"');
python.runPython(await text(process.stdin));
