"""What can be told about a student's code without running it.

Only running a notebook shows which class it checks. But reading it shows which cells *can't* check the exercise, and
nothing after the last cell that can has to run. When in doubt, this module says that a cell can, which costs only time.
"""

import ast
import re
import warnings
from collections.abc import Collection

from IPython.core.inputtransformer2 import TransformerManager

from consensus_book.grade.finding.answers import Cell
from consensus_book.grading.submission import MAX_CODE_LENGTH

DYNAMIC = ("eval", "exec", "getattr", "import_module", "run_path", "%run")  # These can call anything.
# The classes that the book's own notebooks check, to show how it is done. They are nobody's answer.
EXAMPLES = """
class Selfish(Node):
    def propose(self, value):
        self.decide(value)

    def receive(self, sender, message):
        pass
"""


def parse(source: str) -> list[ast.stmt] | None:
    """Return the statements of a cell or a script, or None if it has a syntax error or is very long."""
    if len(source) > MAX_CODE_LENGTH:
        return None
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(TransformerManager().transform_cell(source)).body
    except Exception:  # IPython's transformations raise many kinds.
        return None


def select_cells(cells: list[Cell], exercise: str, modules: Collection[str]) -> list[Cell]:
    """Return the cells up to the last that may check an exercise, as importing one of the `modules` may."""
    checkers = {"check", *modules}  # the names whose use may lead to a check
    if modules or any(re.search(r"""["']check["']|exec\(""", cell.source) for cell in cells):
        checkers.update(DYNAMIC)
    count = 0
    for position, cell in enumerate(cells, 1):
        statements = parse(cell.source)
        if statements is None and "check" in cell.source and exercise in cell.source:
            count = position  # Its error is the reason why there is no verdict.
        for statement in statements or ():
            if not checkers.isdisjoint(_list_words(statement, exercise)):
                count = position
                checkers |= _list_checkers(statement, exercise)
    return cells[:count]


def _list_words(node: ast.AST, exercise: str) -> set[str]:
    """Return the names, attributes and modules that some code uses, except to check another exercise."""
    words = set()
    for part in ast.walk(node):
        match part:
            case ast.Attribute(ast.Subscript(ast.Name("CATALOG"), ast.Constant(name)), "check") if name != exercise:
                pass
            case ast.Name(word) | ast.Attribute(attr=word) | ast.alias(word) | ast.ImportFrom(str(word)):
                words.update(word.split("."))
            case ast.Call(
                ast.Attribute(attr="run_line_magic" | "run_cell_magic"), [ast.Constant(str(magic)), *arguments]
            ):
                words.add(f"%{magic}")
                for argument in arguments:
                    words |= _list_words_in_magic(argument, exercise)
    return words


def _list_words_in_magic(argument: ast.expr, exercise: str) -> set[str]:
    text = str(argument.value) if isinstance(argument, ast.Constant) else ""
    statements = parse(text)
    if statements is None:
        return set(re.findall(r"\w+", text))
    return {word for statement in statements for word in _list_words(statement, exercise)}


def _list_checkers(statement: ast.stmt, exercise: str) -> set[str]:
    """Return the names that may lead to a check after a statement that has to do with one."""
    match statement:
        case ast.Assign(value=ast.Call(ast.Attribute(attr="check"))):  # An outcome checks nothing more.
            return set()
        case ast.FunctionDef(name) | ast.AsyncFunctionDef(name) | ast.ClassDef(name):
            return {name}
    names = set()
    for part in ast.walk(statement):
        match part:
            case ast.Name(name, ast.Store()) | ast.FunctionDef(name) | ast.ClassDef(name):
                names.add(name)
            case ast.alias(name, alias):
                names.add(alias or name)
            case ast.Attribute(attr="run_cell_magic"):  # Its body may define any of the names in it.
                names |= _list_words(statement, exercise) - {"CATALOG", "get_ipython", "run_cell_magic"}
    return names


def find_examples(cells: list[Cell]) -> list[str]:
    """Return the names of the book's example classes that some cells define, and never in another way."""
    names = []
    for example in ast.parse(EXAMPLES).body:
        assert isinstance(example, ast.ClassDef)
        statements = [statement for cell in find_definitions(cells, example.name) for statement in parse(cell) or ()]
        versions = [statement for statement in statements if getattr(statement, "name", None) == example.name]
        if versions and all(_is_same(version, example) for version in versions):
            names.append(example.name)
    return names


def find_definitions(cells: list[Cell], class_name: str) -> list[str]:
    """Return the source of each cell that defines a class."""
    return [cell.source for cell in cells if re.search(rf"\bclass +{re.escape(class_name)}\b", cell.source)]


def is_same_code(code: str, starter: str) -> bool:
    """Return whether code is a starter with nothing but comments, imports and checks added or removed."""
    own = _outline(code)
    original = _outline(starter)
    return 0 < len(own) == len(original) and all(map(_is_same, own, original))


def _outline(code: str) -> list[ast.stmt]:
    outline = []
    for statement in parse(code) or ():
        is_import = isinstance(statement, ast.Import | ast.ImportFrom)
        has_check = any(getattr(part, "attr", None) == "check" for part in ast.walk(statement))
        is_check = has_check and isinstance(statement, ast.Expr | ast.Assign)
        if not (is_import or is_check):
            outline.append(statement)
    return outline


def _is_same(first: ast.stmt, second: ast.stmt) -> bool:
    try:
        return ast.compare(first, second)
    except RecursionError:  # An expression has thousands of terms.
        return False
