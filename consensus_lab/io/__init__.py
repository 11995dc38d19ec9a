"""Read and write runs, values and users' code. For a whole run, use `Run.to_json` and `Run.transcript`.

- `serialization` and `json_values`: the JSON format. Reading it never imports a module or executes code.
- `transcript`: a run as text.
- `user_code`: load protocols from source text, and find the line that an error refers to.

None of these modules is public.
"""
