# Enable with `make setup && .venv/bin/pre-commit install`. The hooks use the versions pinned for `make lint`.
repos:
  - repo: local
    hooks:
      - id: ruff-check
        name: ruff check
        entry: .venv/bin/ruff check
        language: system
        types_or: [python, jupyter]
        pass_filenames: false  # Ruff would check a page that house_style.toml doesn't list.
      - id: ruff-format
        name: ruff format
        entry: .venv/bin/ruff format --force-exclude
        language: system
        types: [python]
      - id: numpydoc
        name: numpydoc lint
        entry: .venv/bin/numpydoc lint
        language: system
        files: ^consensus_lab/.*\.py$
      - id: import-linter
        name: import-linter
        entry: .venv/bin/lint-imports
        language: system
        files: ^consensus_lab/.*\.py$
        pass_filenames: false
      - id: prettier
        name: prettier
        entry: .venv/bin/python -m tools.node node web/node_modules/.bin/prettier --config=web/package.json --write
        language: system
        types_or: [css, javascript, ts, tsx]
