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
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262  # v4.4.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065  # v5.6.0
        with:
          python-version: "3.13"
      - run: make setup
      - run: .venv/bin/pytest -n 4 --timeout=0 -k "agree_on_random or agree_on_book or reduced_search_matches or preserves_stuck_states or against_naive_search" tests/checker/exploration tests/checker/verdict/test_against_naive_search.py
        env:
          EXAMPLES: "20000"
      - run: make test-all  # Setting EXAMPLES also enables the exhaustive tests.
        env:
          EXAMPLES: "500"
          PYTEST_ADDOPTS: --timeout=0

  raft-on-processes:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@11d5960a326750d5838078e36cf38b85af677262  # v4.4.0
        with:
          persist-credentials: false
      - uses: actions/setup-python@a26af69be951a213d495a4c3e4e4022e16d87065  # v5.6.0
        with:
          python-version: "3.13"
      - run: make soak
