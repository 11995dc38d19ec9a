"""Run selected notebook cells outside Jupyter."""

import ast
import linecache
import symtable


def find_dependencies(code, cells):
    """Return the cells that `code` depends on, directly or indirectly, in notebook order."""
    dependencies = []
    required_names, _ = find_globals(code)
    for cell in reversed(cells):
        if cell.cell_type == "code":
            reads, writes = find_globals(cell.source)
            if writes & required_names:
                dependencies.append(cell)
                required_names |= reads
    return dependencies[::-1]


def find_globals(code):
    """Return the sets of global names that `code` reads and writes."""
    reads = set()
    writes = set()
    tables = [symtable.symtable(code, "cell", "exec")]
    while tables:
        table = tables.pop()
        tables += table.get_children()
        for symbol in table.get_symbols():
            if table.get_type() == "module" or symbol.is_global():
                if symbol.is_referenced():
                    reads.add(symbol.get_name())
                if symbol.is_assigned() or symbol.is_imported():
                    writes.add(symbol.get_name())
    return reads, writes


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
