"""Play a figure frame by frame on a simulated clock, and find the faults in its motion."""

import json
from itertools import combinations, groupby, pairwise
from math import dist
from typing import NamedTuple

FPS = 30
NEAR = 0.2  # of a route; a dot this close to an end is there
MAX_JUMP = 0.25  # of a route, in one frame
MIN_FLIGHT = 0.4  # seconds
MAX_WORDS_PER_SECOND = 5
MAX_CAPTION_LEAD = 0.2  # seconds from a new caption to its motion

RECORD = """async (root, [fps, seconds]) => {
    const readPoints = path => path.getAttribute("d").match(/-?[\\d.]+/g)?.map(Number) ?? [];
    function readMessage(message, route) {
        const [track, ahead, behind] = [...route.querySelectorAll(".track, .ahead, .behind")].map(readPoints);
        const whole = track.length ? track : [...behind, ...ahead];
        const pill = !message.matches(".bare") && message.querySelector(".pill-frame").getBoundingClientRect();
        return {
            start: whole.slice(0, 2), end: whole.slice(-2), at: behind.slice(-2),
            isFlying: route.querySelector(".dot").getAttribute("r") > 0,
            pill: pill && [pill.left, pill.top, pill.right, pill.bottom],
        };
    }
    function readPane(svg) {
        const [routes, messages] = [".route", ".msg"].map(part => [...svg.querySelectorAll(part)]);
        const timers = [...svg.querySelectorAll(".timer")];
        return {
            messages: Object.fromEntries(messages.map((m, i) => [m.dataset.m, readMessage(m, routes[i])])),
            timers: Object.fromEntries(timers.map(({ dataset, lastChild }) =>
                [dataset.timer, parseFloat(lastChild.getAttribute("stroke-dasharray"))])),
            ripples: svg.querySelectorAll(".ripple").length,
        };
    }
    const [button, slider] = [".cl-play, .cl-toggle", "[type=range]"].map(part => root.querySelector(part));
    root.dispatchEvent(new KeyboardEvent("keydown", { key: "Home", bubbles: true, cancelable: true }));
    for (let i = 0; i < 3; i++) await new Promise(requestAnimationFrame);

    const [frames, due, { requestAnimationFrame: request }] = [[], [], window];
    let now = performance.now();
    window.requestAnimationFrame = callback => due.push(callback);
    performance.now = () => now;
    try {
        button.click();
        do {
            for (let i = 0; i < 8; i++) await null; // Preact renders in a microtask.
            frames.push({
                position: slider.valueAsNumber,
                caption: root.querySelector(".cl-narration > [aria-live]")?.textContent,
                panes: [...root.querySelectorAll(".cl-picture > .cl-network")].map(readPane),
            });
            now += 1000 / fps;
            if (button.ariaLabel !== "Pause") break;
            for (const callback of due.splice(0)) callback(now);
        } while (frames.length < seconds * fps);
    } finally {
        window.requestAnimationFrame = request;
        delete performance.now;
        due.forEach(callback => request(callback));
    }
    return JSON.stringify(frames);
}"""


class Sighting(NamedTuple):
    frame: int
    start: list[float]
    end: list[float]
    at: list[float]
    is_flying: bool


def record(figure, seconds=300):
    """Play a widget from its start, to its end or for some seconds, and return what each frame shows."""
    figure.scroll_into_view_if_needed()
    return json.loads(figure.evaluate(RECORD, [FPS, seconds]))


def follow_messages(frames):
    """Return the sightings of each message, by pane and ID."""
    trips = {}
    for i, frame in enumerate(frames):
        for side, pane in enumerate(frame["panes"]):
            for name, m in pane["messages"].items():
                trips.setdefault((side, int(name)), []).append(
                    Sighting(i, m["start"], m["end"], m["at"], m["isFlying"])
                )
    return trips


def find_faults(frames):
    """Describe each way in which some frames break the rules of motion."""
    faults = [
        f"message {name} {fault}" for name, trip in follow_messages(frames).items() for fault in _check_trip(trip)
    ]
    for frame in frames:
        for pane in frame["panes"]:
            pills = [(name, m["pill"]) for name, m in pane["messages"].items() if m["pill"]]
            faults += [f"pills {m} and {n} overlap" for (m, a), (n, b) in combinations(pills, 2) if _overlap(a, b)]
    return [*dict.fromkeys(faults), *_check_captions(frames[:-1])]  # The last frame is paused.


def _check_trip(trip):
    first, last = trip[0], trip[-1]
    # A hairpin is longer than the distance between its ends.
    length = max(dist(first.start, first.end), *(dist(first.start, s.at) + dist(s.at, first.end) for s in trip))
    moves = [(b.at[0] - a.at[0], b.at[1] - a.at[1]) for a, b in pairwise(trip) if dist(a.at, b.at) > 0.5]
    if first.frame and dist(first.at, first.start) > NEAR * length:
        yield "pops into view"
    if last.frame - first.frame >= len(trip):
        yield "vanishes and comes back"
    if any(dist(move, (0, 0)) > MAX_JUMP * length for move in moves):
        yield "jumps"
    if any(a[0] * b[0] + a[1] * b[1] < 0 for a, b in pairwise(moves)):
        yield "moves backward"
    if first.is_flying and not last.is_flying and sum(s.is_flying for s in trip) < MIN_FLIGHT * FPS:
        yield "is too quick to follow"


def _overlap(a, b):
    return min(min(a[i + 2], b[i + 2]) - max(a[i], b[i]) for i in (0, 1)) > 1


def _check_captions(frames):
    """Check that each caption after the first arrives with its motion, and stays for long enough to be read."""
    _, *later = [(text, list(group)) for text, group in groupby(frames, lambda frame: frame["caption"])]
    for text, shown in later:
        opening = shown[: int(MAX_CAPTION_LEAD * FPS)]
        has_moved = shown[0]["position"] != shown[-1]["position"]
        if has_moved and opening[0]["position"] == opening[-1]["position"]:
            yield f"the picture is behind the caption {text!r}"
        reading = len(text.split()) / MAX_WORDS_PER_SECOND
        if shown[-1] is not frames[-1] and len(shown) < reading * FPS:
            yield f"there is no time to read {text!r}"
