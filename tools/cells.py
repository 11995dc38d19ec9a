"""Run a notebook's cell outside Jupyter."""

import ast
import linecache


def run_cell(code, name, namespace):
    """Run a cell, and return what it would display. As in a notebook, `inspect.getsource` finds its functions."""
    code += "\n"
    file = f"<{name}>"
    linecache.cache[file] = len(code), None, code.splitlines(keepends=True), file
    module = ast.parse(code, file)
    match module.body:
        case [*statements, ast.Expr(value)]:  # Keep the last expression's value in `_`, as IPython does.
            module.body = [*statements, ast.copy_location(ast.Assign([ast.Name("_", ast.Store())], value), value)]
    namespace["_"] = None
    exec(compile(ast.fix_missing_locations(module), file, "exec"), namespace)
    return namespace.pop("_", None)
