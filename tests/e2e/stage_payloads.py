"""Handwritten and generated scenes for testing the stage without a protocol."""

import random


def view(state="undecided", value=None, **extra):
    status = f"{state} {value}" if value else state
    return {
        "state": state,
        "value": value,
        "status": status,
        "fields": [["vote", [value or {"word": "none"}]]],
        **extra,
    }


class SceneBuilder:
    """Builds scene JSON one step at a time."""

    def __init__(self, names="ABC", values=("red", "blue"), **extra):
        self.names, self.steps, self.messages, self.time = list(names), [], [], 0.0
        slots = [[value, min(slot, 4)] for slot, value in enumerate(values)]
        self.extra = {"title": "A split vote", "protocol": "MajorityVote", "network": "lossy", "seed": 7}
        self.extra |= {
            "valency": None,
            "shown": [["vote"] for _ in self.names],
            "durable": [[] for _ in self.names],
            "properties": [],
            "budgets": {"crash": None, "restart": None, "timeout": None},
            "run": {"version": 1, "title": "split"},
            "values": slots,
        } | extra

    def send(self, sender, receiver, label, value):
        self.messages.append(
            [sender, receiver, label, value, len(self.steps), None, None, [], [value] if value else []]
        )
        return len(self.messages) - 1

    def step(self, kind, node, text, *, after=0.4, caption=None, effect="", mark="", changed=None, **extra):
        self.time = round(self.time + after, 3)
        changed = {} if changed is None else {str(node): changed}
        self.steps.append(
            {"t": self.time, "kind": kind, "node": node, "text": text, "effect": effect, "mark": mark}
            | {"caption": caption or f"{text}.", "set": changed}
            | extra
        )

    def end(self, kind, message, **extra):
        sender, receiver, label, value, *_ = self.messages[message]
        text = f"{self.names[sender]} → {self.names[receiver]} {label} {value or ''}".strip()
        self.step(kind, receiver, text, msg=message, **extra)
        self.messages[message][5:7] = [len(self.steps), kind]

    def json(self, **extra):
        nodes = [view(vote=None, timers=[]) for _ in self.names]
        return (
            {"names": self.names, "nodes": nodes, "steps": self.steps, "messages": self.messages} | self.extra | extra
        )


def make_property(name, sign, violated=None, between=(), eventual=False, met=None):
    data = {
        "name": name,
        "sign": sign,
        "violated": violated,
        "met": met,
        "between": list(between),
        "why": "example reason",
        "headline": "example headline",
    }
    return data | ({"eventual": True} if eventual else {})


def split_vote_scene(names="ABC", values=("red", "blue"), title="A split vote", **extra):
    """Return a 16-step scene with every kind of event, in which agreement is violated at step 13."""
    a, b, c = range(3)
    red, blue = values[:2]
    s = SceneBuilder(names, values, title=title, **extra)
    s.step(
        "propose",
        a,
        f"{names[a]} proposes {red}",
        value=red,
        after=0,
        mark="vote",
        effect=f"votes {red}",
        changed=view("voted", red),
    )
    to_b, to_c = s.send(a, b, "VoteFor", red), s.send(a, c, "VoteFor", red)
    s.step(
        "propose",
        c,
        f"{names[c]} proposes {blue}",
        value=blue,
        mark="vote",
        effect=f"votes {blue}",
        changed=view("voted", blue),
    )
    back, ack = s.send(c, a, "VoteFor", blue), s.send(c, b, "Ack", None)
    s.end("deliver", to_b, mark="vote", effect=f"votes {red}", changed=view("voted", red, vote=red))
    lost = s.send(b, c, "Voted", red)
    s.end("deliver", back, caption=f"{names[a]} hears of {blue}. It has already voted.")
    s.end("deliver", ack)
    s.step("duplicate", c, f"{names[a]} → {names[c]} VoteFor {red}", msg=to_c)
    twin = s.send(a, c, "VoteFor", red)
    s.end("drop", lost, mark="drop", effect="lost")
    s.step("crash", b, f"{names[b]} crashes", mark="crash", changed=view("crashed", red))
    s.send(a, b, "Voted", red)
    waiting = view("voted", blue, timers=[["tie", s.time + 0.4, s.time + 2.4], ["lease", s.time, None]])
    s.end("deliver", twin, effect="a tie", changed=waiting)
    s.step("restart", b, f"{names[b]} restarts", mark="restart", effect="forgets", changed=view())
    s.step(
        "timeout",
        c,
        f"{names[c]}: tie times out",
        name="tie",
        after=1.2,
        mark="decide",
        effect=f"decides {blue}",
        changed=view("decided", blue),
    )
    s.end("deliver", to_c)
    s.step(
        "propose",
        a,
        f"{names[a]} decides",
        mark="decide",
        effect=f"decides {red}",
        changed=view("decided", red),
        by="reader",
    )
    news = s.send(a, b, "Decided", red)
    s.send(c, b, "Decided", blue)
    s.step("propose", a, f"{names[a]} proposes {red}", value=red)
    s.end("deliver", news, mark="decide", effect=f"decides {red}", changed=view("decided", red))
    s.step("timeout", c, f"{names[c]}: lease times out", name="lease")
    properties = [make_property("Agreement", "ne", 13, (c, a)), make_property("Validity", "cross")]
    properties.append(make_property("Termination", "none", eventual=True, met=15))
    return s.json(properties=properties, valency=[[0, [red, blue]], [9, [blue]], [12, None], [13, [red, blue]]])


def gossip_scene(nodes, in_flight, steps, seed=1, **extra):
    """Return a scene in which each delivery sends a new message, so that the number in flight is constant."""
    rng, s = random.Random(seed), SceneBuilder([chr(65 + i) for i in range(nodes)], title="A swarm", seed=seed, **extra)
    due = []

    def gossip(sender):
        receiver = rng.choice([i for i in range(nodes) if i != sender])
        message = s.send(sender, receiver, rng.choice(["Voted", "VoteFor"]), rng.choice(["red", "blue"]))
        due.append((s.time + 0.5 + rng.random(), message))

    s.step("propose", 0, "A proposes red", value="red", after=0)
    for i in range(in_flight):
        gossip(i % nodes)
    while len(s.steps) < steps:
        due.sort(reverse=True)
        time, message = due.pop()
        receiver, value = s.messages[message][1], s.messages[message][3]
        state = rng.choice(["voted"] * 9 + ["decided"]) if rng.random() < 0.2 else None
        changed = state and view(state, value, vote=value)
        mark = {"voted": "vote", "decided": "decide", None: ""}[state]
        s.end("deliver", message, after=time - s.time, mark=mark, changed=changed)
        gossip(receiver)
    return s.json(properties=[make_property("Agreement", "ne", steps // 2, (0, nodes - 1))])


def entry(name, *seeds, about=""):
    """Return a payload entry. Each seed is a list of branches."""
    return {"id": name, "title": seeds[0][0]["title"], "about": about, "seeds": list(seeds)}


def payload(*entries, **position):
    return {"version": 1, "open": {"entry": 0, "seed": 0, "branch": 0, "step": 0} | position, "entries": list(entries)}


def sample_payload():
    """Return two entries. The first has two seeds and a branch that drops message 1 after step 6."""
    other = split_vote_scene()
    other["steps"] = other["steps"][:6] + [
        dict(other["steps"][6], kind="drop", msg=1, text="A → C VoteFor red", node=2)
    ]
    other["steps"][6]["caption"] = "The vote is lost on the other branch."
    other["messages"] = [
        [*m[:5], *([7, "drop"] if i == 1 else m[5:7] if (m[5] or 99) < 7 else [None, None]), *m[7:]]
        for i, m in enumerate(other["messages"])
        if m[4] < 7
    ]
    other |= {"fork": {"branch": 0, "step": 6}, "properties": [make_property("Agreement", "ne")]}
    runs = entry("split", [split_vote_scene(), other], [split_vote_scene(seed=8)], about="Three nodes, two proposals.")
    return payload(
        runs, entry("words", [split_vote_scene(["memory", "thread 1", "thread 2"], title="A shared memory", seed=None)])
    )
