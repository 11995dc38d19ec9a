"""Run selected notebook cells outside Jupyter."""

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
    """Run a cell so that `inspect.getsource` finds its functions, as it does in a notebook."""
    code += "\n"
    file = f"<{name}>"
    linecache.cache[file] = len(code), None, code.splitlines(keepends=True), file
    exec(compile(code, file, "exec"), namespace)
