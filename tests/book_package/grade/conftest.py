import pytest

from tests.book_package.grade.course import Course


@pytest.fixture
def course(tmp_path):
    return Course(tmp_path)
