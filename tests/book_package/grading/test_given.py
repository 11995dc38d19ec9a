"""An answer may not change the code that it was given, and nothing else about it is refused."""

import ast
import re
from dataclasses import replace

import pytest
from IPython.core.interactiveshell import InteractiveShell

from consensus_book.exercises import CATALOG
from consensus_book.grading.editor.checking import check_code, read_check_request
from consensus_book.grading.editor.editor_widgets import ExerciseEditor
from consensus_book.grading.editor.targets import ExerciseTarget
from consensus_lab import Property, ProtocolError, always
from consensus_lab.model.properties.temporal import every_step
from tests.book.variables import read_cells
from tests.book_package.grading.answers import read_solution
from tests.book_package.grading.shop import CASE, PAY, RIGHT, STARTER


def edit(code, old, new):
    assert code.count(old) == 1
    return code.replace(old, new)


def press_check(code, exercise=PAY):
    return check_code(ExerciseTarget(exercise), read_check_request({"code": code}))["check"]


def check_without_source(code, exercise=PAY):
    namespace = {"__name__": "answer"}
    exec(code, namespace)
    return exercise.check(namespace[exercise.class_name], namespace)


def check_cells(*cells, exercise=PAY):
    shell = InteractiveShell()
    try:
        for cell in cells:
            shell.run_cell(cell).raise_error()
        return exercise.check(shell.user_ns[exercise.class_name])
    finally:
        shell.restore_sys_module_state()


HARMLESS = {
    "nothing": RIGHT,
    "layout": ast.unparse(ast.parse(RIGHT)),
    "joined lines": edit(RIGHT, "self.sent += 1\n           ", "self.sent += 1;"),
    "remarks": edit(RIGHT, "def start(self):", 'def start(self):  # mine\n        """Go."""\n').replace("Pays", "Buys"),
    "type hints": edit(RIGHT, "def add(first, second=0):", "def add(first: int, second: int = 0) -> int:"),
    "new definitions": f"{RIGHT}\nclass Note(Message):\n    pass\nCOUNT = 3\ndef helper(): pass",
    "constant that the client doesn't use": edit(RIGHT, "UNUSED = 1", "UNUSED = 2"),
    "figure settings": edit(
        edit(RIGHT, "    notes:", '    caption = "pay"\n    label = "{amount}"\n    notes:'),
        "    durable =",
        '    card_fields = ("sent",)\n    durable =',
    ),
    "builtin that the client doesn't use": f"{RIGHT}\nid = 3\ndef print(*values): pass",
    "a library's version of a builtin": f"from math import *\nfrom builtins import max\n{RIGHT}",
    "what the client reads from the server": edit(RIGHT, "limit = 10", "limit = 4"),
}
CHANGES = {
    "Client.start": ("self.sent += 1", "self.sent += 2"),
    "Client.price": ("min(LIMIT,", "min(0, LIMIT,"),
    "Client.sent": ("sent: int = 0", "sent: int = 1"),
    "Client.durable": ('("sent",)', "()"),
    "Client.send": ("    @property", "    def send(self, to, message): pass\n    @property"),
    "Base.receive": ("        pass", "        self.sent = 0"),
    "TRIES": ("TRIES = 2", "TRIES = 1"),
    "PRICES": ("append(4)", "append(2)"),
    "SEEN": ("{Kind.CASH, Kind.CARD}", "{Kind.CARD}"),
    "Kind.CARD": ('"card"', '"credit"'),
    "Item._field_defaults": ('str = "tea"', 'str = "soup"'),
    "WALLET": ("Wallet()", "Wallet(0)"),
    "Pay.serial": ("    notes:", "    serial: int = 0\n    notes:"),
    "Pay.kind": ("    kind: Kind = Kind.CASH\n", ""),
    "Pay": ("notes: list = []\n    kind: Kind = Kind.CASH", "kind: Kind = Kind.CASH\n    notes: list = []"),
    "Pay.notes": ("list = []", "list = [1]"),
    "add_tip": ("first + second", "first - second"),
    "Kind.label": ('    CARD = "card"', '    CARD = "card"\n    label = "kind"'),
    "Pay.caption": ("    notes:", '    caption: str = ""\n    notes:'),
}
RESTORED = {"WALLET": "WALLET = Wallet()", "add_tip": "partial(add, 1)", "Pay.kind": "kind: Kind"}


@pytest.mark.parametrize("code", HARMLESS.values(), ids=HARMLESS)
def test_right_answer_passes(code):
    assert press_check(code)["kind"] == "passed"
    assert check_without_source(code).passed


@pytest.mark.parametrize("name", CHANGES)
def test_change_is_refused_by_name(name):
    code = edit(RIGHT, *CHANGES[name])
    owner, _, _ = name.partition(".")
    result = press_check(code)
    assert (result["kind"], result["headline"]) == ("error", f"{owner} must not be changed")
    if "was added" in result["why"]:
        assert f"{name} was added" in result["why"] and result["original"] == ""
    else:
        assert name in result["why"] and RESTORED.get(name, CHANGES[name][0]) in result["original"]
    with pytest.raises(ProtocolError, match=f"{owner} is given"):
        check_without_source(code)


def give(definitions, count="TRIES"):
    """Return an exercise whose client pays `count` times, and its right answer."""
    starter = edit(edit(STARTER, "UNUSED = 1", definitions), "< TRIES", f"< {count}")
    return replace(PAY, starter=starter), edit(starter, "self.paid += 1", "self.paid = 1")


@pytest.mark.parametrize(
    ("definitions", "count", "old", "new"),
    [
        ("from datetime import timedelta\nX = [timedelta(days=2)]", "X[0].days", "days=2", "days=1"),
        ("import re\nX = re.compile('a', re.I)", "len(X.findall('aA'))", ", re.I", ""),
        (f"import re\nX = re.compile('{'z?' * 200}[ab]')", "len(X.findall('ab'))", "[ab]", "[a]"),
        ("import re\nX = re.compile('[ab]').findall", "len(X('ab'))", "[ab]", "[a]"),
        ("class Rules:\n    check = 2\nX = Rules.check + 0", "X", "+ 0", "- 1"),
        ("X = {'name': __name__, 'count': 2}", "X['count']", "'count': 2", "'count': 1"),
        ("X = f'[{__name__.upper()}] 2'", "int(X[-1])", "] 2", "] 1"),
        ("import re\nX = re.compile(f'{__name__}|[ab]')", "len(X.findall('ab'))", "[ab]", "[a]"),
        ("import threading, uuid\nX = threading.Lock(), uuid.uuid4(), 2", "X[2]", "(), 2", "(), 1"),
        ("class X(Message):\n    label = 'ab'", "len(X.label)", "'ab'", "'a'"),
        ("class X(Message):\n    label = 'ab'", "len(getattr(X, 'label'))", "'ab'", "'a'"),
        ("class X(Message):\n    label = 'ab'", "len('{0.label}'.format(X))", "'ab'", "'a'"),
        ("class X(Message):\n    label: str = 'ab'", "len(*vars(X()).values())", "'ab'", "'a'"),
    ],
    ids=lambda text: text[:30],
)
def test_constant_passes_until_its_value_changes(definitions, count, old, new):
    exercise, right = give(definitions, count)
    assert press_check(exercise.starter, exercise)["kind"] == "violated"
    assert press_check(right, exercise)["kind"] == "passed" and check_cells(right, exercise=exercise).passed
    result = press_check(edit(exercise.starter, old, new), exercise)
    assert result["headline"] == "X must not be changed" and old in result["original"]


@pytest.mark.parametrize(
    "ending",
    ["def min(*values): return 0", "min = 3", "min = max", "from functools import cache\n@cache\ndef min(*_): pass"],
)
def test_builtin_that_given_code_uses_must_not_be_redefined(ending):
    result = press_check(f"{RIGHT}\n{ending}")
    assert result["headline"] == "min must be renamed" and result["original"] == ""
    with pytest.raises(ProtocolError, match="Rename yours"):
        check_cells(RIGHT, ending)
    assert check_cells(RIGHT, ending, "del min").passed


def test_builtins_that_are_imported_or_that_ipython_replaces_are_allowed():
    exercise, right = give("", "(pow(2, 1) if TRIES else exit(open))")
    assert check_cells("from math import *", right, exercise=exercise).passed


def add_to_client(line, code=RIGHT):
    return edit(code, "            self.sent += 1", f"            {line}\n            self.sent += 1")


@pytest.mark.parametrize(
    "code",
    [
        add_to_client("print()"),
        add_to_client('print("sent", self.sent, -1, (UNUSED, Kind.CASH), f"{self.sent=} {TRIES!r:>{TRIES}}", sep="")'),
        add_to_client("print(id)") + "id = 3",
        add_to_client("print(TRIES)", HARMLESS["type hints"]).replace("def start(self)", "def start(self) -> None"),
        edit(RIGHT, "        pass", "        print(sender, message)"),
    ],
    ids=["empty", "every kind of value", "own global", "type hints", "in place of pass"],
)
def test_plain_print_can_be_added_or_removed(code):
    assert press_check(code)["kind"] == "passed" and check_cells(code).passed
    assert press_check(edit(code, "self.paid = 1", "self.paid += 1"))["kind"] == "violated"
    assert press_check(RIGHT, replace(PAY, starter=code))["kind"] == "passed"


@pytest.mark.parametrize(
    "line",
    ["print(SEEN.pop())", "print(f'{SEEN.pop()}')", "print(end=SEEN.pop())", "print(*SEEN)", "print(TRIES := 1)"],
)
def test_print_that_computes_is_a_change(line):
    assert press_check(add_to_client(line))["headline"] == "Client must not be changed"


def test_print_that_could_change_a_run_is_refused():
    assert press_check(add_to_client("print(self)") + "def print(node): pass")["headline"] == "print must be renamed"
    exercise, right = give(
        "def count():\n    try:\n        return 2\n    except Exception:\n        return 1", "count()"
    )
    assert press_check(edit(exercise.starter, "return 2", "print(typo); return 2"), exercise)["kind"] == "error"
    assert press_check(edit(right, "return 2", "print('two'); return 2"), exercise)["kind"] == "passed"


@pytest.mark.parametrize("effect", ["self.sent += 1", "self.clear_timer('retry')"])
def test_print_may_read_a_property_only_if_that_has_no_effect(effect):
    assert press_check(add_to_client("print(self.price)"))["kind"] == "passed"
    starter = edit(STARTER, "    def start(", f"    @property\n    def serial(self): {effect}\n    def start(")
    result = press_check(add_to_client("print(self.serial)", starter), replace(PAY, starter=starter))
    assert result["headline"] == "Client must not be changed"


def test_refusal_has_the_starters_text():
    code = edit(RIGHT, *CHANGES["Client.price"])
    original = STARTER[STARTER.index("    @property") : STARTER.index("\n\n    def start")]
    assert press_check(code)["original"] == original
    with pytest.raises(ProtocolError, match=re.escape(f"The starter code has:\n\n{original}")):
        check_cells(code)
    prices = 'PRICES = {"tea": [3]}\nPRICES["tea"].append(4)'
    assert press_check(edit(RIGHT, *CHANGES["PRICES"]))["original"] == prices


@pytest.mark.parametrize(
    ("exercise", "names"),
    [
        (CATALOG["pay_once"], "`Charge`, `Receipt` and `Customer`"),
        (replace(CATALOG["pay_once"], name="open", editable=("Charge", "Receipt")), "`Customer`"),
        (
            PAY,
            "`log`, `TRIES`, `PRICES`, `Kind`, `Item`, `Wallet`, `Pay`, `WALLET`, `SEEN`, "
            "`add_tip`, `Base` and `Client`",
        ),
    ],
)
def test_editor_names_the_given_code(exercise, names):
    task, announcement = ExerciseEditor(exercise, ()).payload["task"].rsplit("\n\n", 1)
    assert task == exercise.task and announcement.endswith(f"leave it as it is: {names}.")


def test_editor_adds_nothing_to_a_task_without_given_code():
    assert ExerciseEditor(replace(PAY, editable=("Client",)), ()).payload["task"] == PAY.task


@pytest.mark.parametrize(
    ("data", "problem"),
    [
        (b"class Server:\n    def receive(self):\n        # write this\nX = 1", "line 4.*put pass in any block"),
        (b"\n\n# caf\xe9", "save it as UTF-8"),
        (STARTER.encode("utf-16"), "save it as UTF-8"),
    ],
    ids=["gap", "Latin-1", "UTF-16"],
)
def test_starter_that_python_cannot_read_is_refused_at_once(tmp_path, data, problem):
    (tmp_path / "shop.py").write_bytes(data)
    with pytest.raises(ValueError, match=f"shop.py must be valid Python.*{problem}"):
        replace(PAY, starter=tmp_path / "shop.py")


@pytest.mark.parametrize("encoding", ["utf-8-sig", "latin-1"])
def test_starters_file_is_read_as_python_reads_it(tmp_path, encoding):
    code = f"# {'coding: latin-1' if encoding == 'latin-1' else ''}\n# caf\xe9{STARTER}"
    (tmp_path / "shop.py").write_text(code, encoding=encoding, newline="\r\n")
    assert replace(PAY, starter=tmp_path / "shop.py").starter == code


def test_refusal_names_a_field_only_if_that_is_what_changed():
    assert "Client.sent differs" in press_check(edit(RIGHT, "sent: int = 0", "sent = 0"))["why"]
    assert "but it differs" in press_check(f"{RIGHT}\nclass Client(Client):\n    def start(self): pass")["why"]


def test_class_variable_may_be_annotated_in_a_string():
    note = 'from typing import ClassVar\nclass Note(Message):\n    caption: "ClassVar[str]" = "hi"\n    text: str'
    assert press_check(f"{RIGHT}\n{note}")["kind"] == "passed"


def test_refusal_marks_the_method():
    code = edit(STARTER, *CHANGES["Client.start"])
    result = press_check(code)
    assert "Client.start differs" in result["why"] and "def start" in code.splitlines()[result["line"] - 1]


@pytest.mark.parametrize(
    "ending", ["TRIES = 1", "Client.start = lambda self: None", "class Client(Client):\n    sent: int = 1", "del TRIES"]
)
def test_later_cell_is_a_change_until_the_original_runs_again(ending):
    with pytest.raises(ProtocolError, match="is given"):
        check_cells(RIGHT, ending)
    assert check_cells(RIGHT, ending, RIGHT).passed


def test_answer_may_leave_the_given_code_to_the_starter():
    assert press_check("class Mine(Server):\n    def receive(self, sender, message): self.paid = 1")["kind"] == "passed"
    assert press_check("TRIES = 1\nclass Mine(Server): pass")["headline"] == "TRIES must not be changed"


def test_given_subclass_builds_on_the_students_class():
    starter = f"{STARTER}\nclass Backup(Server):\n    spare: int = Server.limit"
    exercise = replace(PAY, starter=starter, cases=(replace(CASE, n=3, classes=("Server", "Client", "Backup")),))
    answer = edit(edit(starter, "self.paid += 1", "self.paid = 1"), "limit = 10", 'limit = 9; durable = ("paid",)')
    assert press_check(answer, exercise)["kind"] == "passed"
    assert press_check(f"{answer} + 1\n    extra: int = 0", exercise)["headline"] == "Backup must not be changed"


def test_editable_class_opens_what_only_it_uses():
    answer = edit(edit(STARTER, *CHANGES["Pay"]), *CHANGES["TRIES"])
    assert press_check(answer, replace(PAY, editable=("Client",)))["kind"] == "passed"
    assert press_check(answer, replace(PAY, editable=("Pay",)))["headline"] == "TRIES must not be changed"


@pytest.mark.parametrize("editable", ["Client", ("Clint",)])
def test_editable_names_are_the_starters(editable):
    with pytest.raises(ValueError, match="editable must be a tuple of names that the starter defines"):
        replace(PAY, editable=editable)


@pytest.mark.parametrize("starter", ["", STARTER[: STARTER.index("class Client")]])
def test_class_that_the_starter_lacks_is_not_given(starter):
    assert press_check(edit(STARTER, *CHANGES["TRIES"]), replace(PAY, starter=starter))["kind"] == "passed"


def test_work_for_earlier_exercises_is_not_given():
    starter = f"{STARTER}\nclass Audit(Base):\n    def start(self): self.send(2, Pay(0))"
    replace(PAY, name="first", class_name="Client", starter=starter)
    replace(PAY, name="second", follows="first", starter=starter)
    case = replace(CASE, n=3, classes=("Server", "Client", "Audit"))
    third = replace(PAY, name="third", follows="second", starter=starter, cases=(case,))
    answer = edit(edit(starter, *CHANGES["Client.start"]), *CHANGES["Pay"])
    assert press_check(answer, third)["kind"] == "passed"
    assert press_check(edit(answer, "Pay(0)", "Pay(1)"), third)["headline"] == "Audit must not be changed"
    with pytest.raises(ValueError, match="got 'lost'; import the file"):
        check_without_source(RIGHT, replace(PAY, follows="lost"))


def test_starter_may_be_unfinished_or_check_itself(capsys):
    unfinished = edit(STARTER, "limit = 10", "limit = ___").replace("LIMIT = Server.limit * 2", "LIMIT = 20")
    exercise = replace(PAY, starter=f"{unfinished}\nprint('hello')\nimport {__name__} as m\nm.PAY.check(Server)")
    assert check_without_source(RIGHT, exercise).passed and not capsys.readouterr().out
    with pytest.raises(ValueError, match="the starter must define Client, but running it raised NameError"):
        check_without_source(RIGHT, replace(PAY, starter=edit(STARTER, "Client(Base)", "Client(Bass)")))


def test_starter_may_check_the_exercise_that_is_reading_it(monkeypatch):
    exercise = replace(PAY, starter=f"{STARTER}\nimport {__name__} as m\ndef main(): m.PAY.check(Server)\nmain()")
    monkeypatch.setitem(globals(), "PAY", exercise)
    assert check_without_source(RIGHT, exercise).passed


def test_customer_may_not_add_up_its_own_receipts():
    exercise = CATALOG["pay_once"]
    code = edit(exercise.starter, "append(total)", "append(sum(self.prices[:serial]))")
    assert press_check(code, exercise)["headline"] == "Customer must not be changed"
    imports = "from consensus_book.chapters.replication.starters.pay_once import *\n"
    assert press_check(imports + read_solution("pay_once"), exercise)["kind"] == "passed"


def test_guides_two_roles(tmp_path):
    guide = "".join(cell.source for cell in read_cells("how_to/teach_a_class"))
    [code] = re.findall(r"### Two roles.*?```python\n(.*?)```", guide, re.DOTALL)
    (tmp_path / "shop.py").write_text(STARTER, encoding="utf-8")
    namespace = {"__file__": str(tmp_path / "homework.py")}
    exec(code, namespace)
    answers = STARTER, RIGHT, edit(STARTER, *CHANGES["TRIES"])
    assert [press_check(each, namespace["pay"])["kind"] for each in answers] == ["violated", "passed", "error"]


class Stated(Property):
    def __init__(self, reason):
        self.reason = reason

    def check(self, configuration):
        return ((0,), self.reason) if configuration[0].paid else None


@pytest.mark.parametrize(
    ("prop", "start"),
    [
        (always(lambda c: not c[0].paid), "not c[0].paid is false."),
        (every_step(lambda a, b: all(x == y for x, y in zip(a, b))), "all(x == y"),
        (Stated("server.paid is 1"), "server.paid is 1."),
        (Stated("the server was paid"), "The server was paid."),
    ],
)
def test_feedback_keeps_the_case_of_code(prop, start):
    exercise = replace(PAY, cases=(replace(CASE, properties=(prop,)),))
    assert check_without_source(RIGHT, exercise).why.startswith(start)
