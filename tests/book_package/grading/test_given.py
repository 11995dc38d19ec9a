"""An answer may not change the code that it was given, and nothing else about it is refused."""

import ast
import re
from dataclasses import replace

import pytest
from IPython.core.interactiveshell import InteractiveShell

from consensus_book.exercises import CATALOG
from consensus_book.grading.editor.checking import check_code, read_check_request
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
    "Pay": ("    notes:", "    serial: int = 0\n    notes:"),
    "Pay.notes": ("list = []", "list = [1]"),
    "add_tip": ("first + second", "first - second"),
}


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
    assert f"copy {owner} from the starter" in result["why"]
    with pytest.raises(ProtocolError, match=f"{owner} is given"):
        check_without_source(code)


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
