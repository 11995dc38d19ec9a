"""Find the votes, decisions, roles and commits of a fork's last picture that its captions don't tell.

This reads only the finished scene, as a reader would, and so shares nothing with the code that chooses the captions.
"""

import re

ROLE_WORDS = {"leader": "lead", "follower": "follower|steps? down", "candidate": "candidate", "running": "steps? down"}


def list_omissions(scene, fork):
    """Return each change after step `fork` for which the caption that covers it has no sentence about its node."""
    omissions = []
    for (node, kind, *_), (step, pattern) in (find_node_changes(scene) | find_commits(scene)).items():
        caption = next(text for number, text in scene["moments"] if number >= step)
        caption = caption.removesuffix(scene["ending"])  # The ending gives the result, and not how it came about.
        sentences = [each for each in re.split(r"(?<=\.) (?!It )", caption) if is_subject(scene, node, each)]
        if step > fork and not any(re.search(pattern, sentence) for sentence in sentences):
            omissions.append((step, scene["names"][node], kind))
    return omissions


def find_node_changes(scene):
    """Return the step and a pattern for each vote, decision and role that is still shown, by node and kind."""
    latest = {}
    states = {node: dict(map(tuple, state["fields"])) | state for node, state in enumerate(scene["nodes"])}
    for number, step in enumerate(scene["steps"], 1):
        node = step["node"]
        update = step.get("set", {}).get(str(node), {"fields": []})
        old = states[node]
        new = states[node] = old | dict(map(tuple, update["fields"])) | update
        if step["kind"] in ("crash", "restart"):
            latest.pop((node, "role"), None)
            continue
        if new["state"] == "decided" and new["status"] != old["status"]:
            value = re.escape(step.get("decision", new["value"]))
            latest[node, "decision", new["status"]] = number, f"decide[sd]? {value}"
            latest.pop((node, "vote"), None)
        elif new["state"] == "voted" and new["value"] != old["value"]:
            latest[node, "vote"] = number, re.escape(new["value"])
        elif new["status"] != old["status"] and new["status"] in ROLE_WORDS:
            latest[node, "role"] = number, ROLE_WORDS[new["status"]]
        if new.get("voted_for") != old.get("voted_for"):
            latest.pop((node, "vote"), None)
            if new["voted_for"] and new["voted_for"][0] in scene["names"]:
                latest[node, "vote"] = number, "votes? for|voted_for"
    return latest


def find_commits(scene):
    """Likewise for each entry, at the first server to commit it."""
    latest, committed = {}, set()
    for number, node, index, *entry in scene.get("logs", {}).get("changes", ()):
        _stamp, command, is_committed = entry or (None, None, False)
        if not is_committed:
            latest.pop((node, "commit", index), None)
        elif command != "snapshot" and (index, command) not in committed:
            committed.add((index, command))
            latest[node, "commit", index] = number, "commit|appl|to log|log to|learn"
    return latest


def is_subject(scene, node, sentence):
    """Return whether a node is among those that begin a sentence."""
    for word in re.findall(r"\w+", sentence):
        if word == scene["names"][node]:
            return True
        if word != "and" and word not in scene["names"]:
            return False
    return False
