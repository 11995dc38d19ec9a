name: weekly

on:
  schedule:
    - cron: "17 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full-suite:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: "3.15"
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce  # v7.2.0
        with:
          node-version: 26
      - run: make setup
      - run: .venv/bin/pytest -n 4 --timeout=0 -m '' tests/checker/exhaustive/test_reference.py tests/checker/exhaustive/test_reduction_differential.py tests/checker/exhaustive/test_explore.py tests/checker/verdict/test_against_naive_search.py
        env:
          EXAMPLES: "2000"
      - run: make test-all
        env:
          EXAMPLES: "500"
          PYTEST_ADDOPTS: --timeout=0
      - run: .venv/bin/pytest -n 4 --timeout=0 -m weekly
      - run: .venv/bin/pytest -n 4 --timeout=0 -m weekly tests/e2e

  oldest-python:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: "3.14"
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce  # v7.2.0
        with:
          node-version: 26
      - run: make test-all

  raft-on-processes:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: "3.15"
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce  # v7.2.0
        with:
          node-version: 26
      - run: make soak

  newest-jupyter:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: "3.15"
      - uses: actions/setup-node@8fccf151e3ba8038c300f83b40c8fd1e94f9c5ce  # v7.2.0
        with:
          node-version: 26
      - run: make browser html
      # Don't use make after this step, because it can reinstall the pinned versions.
      - run: .venv/bin/pip install --upgrade jupyterlab ipywidgets jupyterlab-widgets anywidget
      - run: .venv/bin/pytest -v -m '' tests/jupyterlab/test_lab.py tests/jupyterlab/test_saving.py -k 'not installed_versions'

  laptop:
    strategy:
      fail-fast: false
      matrix:
        include:
          - os: windows-latest
            shell: cmd
            python: py
            activate: call .venv\Scripts\activate
          - os: macos-latest
            shell: bash
            python: python3
            activate: source .venv/bin/activate
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    defaults:
      run:
        shell: ${{ matrix.shell }}
    env:
      PY_PYTHON: "3.15"  # the version that `py` starts
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          persist-credentials: false
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: ${{ env.PY_PYTHON }}
      # This job sets up no Node.js, so that the installer has to, as on a student's laptop.
      # Command Prompt reports only the last command's status, so each step checks one thing.
      - run: ${{ matrix.python }} -m venv .venv
      - name: Install as the README says
        run: |
          ${{ matrix.activate }}
          pip install -r requirements.txt
      - name: Run a chapter
        run: |
          ${{ matrix.activate }}
          pytest --nbval book/02_voting.ipynb
      - name: Grade an answer
        run: |
          ${{ matrix.activate }}
          python -c "from tests.book_package.grading.answers import read_solution; print(read_solution('off_by_one'))" > answer.py
          python -m consensus_book.grade off_by_one answer.py
