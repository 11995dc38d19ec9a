"""Write what students hand in, grade it, and read the results."""

import csv
import io
import subprocess
import sys
from zipfile import ZIP_STORED, ZipFile

import nbformat

from tests.book_package.grading.answers import EXERCISE, WRONG

# A wrong answer that is an attempt, as the unchanged starter isn't.
MISTAKE = WRONG.replace("self.broadcast(Final(value))", "self.decide(value)")


def run_command(folder, *arguments):
    command = [sys.executable, "-m", "consensus_book.grade", *arguments]
    return subprocess.run(command, cwd=folder, capture_output=True, text=True)


def write_file(path, data):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_bytes(data.encode() if isinstance(data, str) else data)


def write_files(folder, files):
    for name, data in files.items():
        write_file(folder / name, data)


def build_zip(files, compression=ZIP_STORED):
    buffer = io.BytesIO()
    with ZipFile(buffer, "w", compression) as archive:
        for name, data in files.items():
            archive.writestr(name, data)
    return buffer.getvalue()


def build_notebook(*cells):
    return nbformat.v4.new_notebook(cells=[nbformat.v4.new_code_cell(cell) for cell in cells])


def store_answers(**answers):
    """Return what the editor keeps in a notebook's metadata."""
    return {"version": 1, "answers": {name: {"code": code} for name, code in answers.items()}}


def write_notebook(*cells, stored=None):
    notebook = build_notebook(*cells)
    if stored is not None:
        notebook.metadata["consensus_lab"] = stored
    return nbformat.writes(notebook)


def write_check(class_name, exercise=EXERCISE):
    return f'\nfrom consensus_book.exercises import CATALOG\nCATALOG["{exercise}"].check({class_name})'


def read_rows(path):
    with path.open(encoding="utf-8-sig", newline="") as file:
        return list(csv.reader(file))


def write_rows(path, rows, encoding="utf-8-sig", delimiter=","):
    with path.open("w", encoding=encoding, newline="") as file:
        csv.writer(file, delimiter=delimiter).writerows(rows)


def read_records(path):
    headings, *rows = read_rows(path)
    return [dict(zip(headings, row)) for row in rows]


def write_records(path, records):
    path.parent.mkdir(parents=True, exist_ok=True)
    write_rows(path, [list(records[0]), *(record.values() for record in records)])


def read_grades(output):
    """Return each file's latest row."""
    return {row["file"]: row for row in read_records(output / "grades.csv")}


def grade_source(folder, source, *options, exercise=EXERCISE):
    """Grade into the folder ``out``, and return each file's latest row."""
    process = run_command(folder, exercise, source, "--output", "out", *options)
    assert "Traceback" not in process.stderr and process.returncode in (0, 1), process.stderr
    return read_grades(folder / "out")


def list_verdicts(rows):
    return {name: row["verdict"] for name, row in rows.items()}


def read_gradebook(folder):
    """Return each student's cells, without the key."""
    rows = read_records(folder / "gradebook.csv")
    return {row["student"]: [row[key] for key in row if key not in ("student", "gradebook_row")] for row in rows}
