"""Ladder diagram for FLP Lemma 3: the delayed event is on each rung, and the other events run down the side."""

from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.figures import style
from consensus_lab.viz.figures.glyphs import HATCH_PATHS, SIGNS, draw_text, estimate_width
from consensus_lab.viz.figures.picture import Picture
from consensus_lab.viz.figures.spacetime import DISPLAY_WIDTH, WIDTH

TOP, RUNG, LEFT, RIGHT = 70, 62, 24, 420


def draw_delayed_event(payload: JsonObject) -> Picture:
    """Draw the first case in the widget's payload."""
    case = payload["cases"][0]
    parts = [draw_text(10, 26, f"{payload['title']}: {case['name']}", "title")]
    for index, stop in enumerate(case["stops"]):
        y = TOP + index * RUNG
        if index:
            step = case["steps"][index - 1]
            parts.append(f'<path class="arrow" d="M{LEFT} {y - RUNG + 9}V{y - 9}"/>')
            parts.append(draw_text(LEFT + 14, y - RUNG / 2 + 4, step["text"], "v"))
            right_rail = f"M{RIGHT} {y - RUNG + 9}V{y - 9}"
            parts.append("" if step["same"] else f'<path class="arrow" d="{right_rail}"/>')
        parts.append(f'<path class="arrow" d="M{LEFT + 11} {y}H{RIGHT - 13}m-6-4 6 4-6 4"/>')
        middle = (LEFT + RIGHT - estimate_width(case["event"], 13)) / 2
        parts.append(draw_text(round(middle), y - 6, case["event"], "v"))
        parts += [_draw_marker(LEFT, y, stop["here"]), _draw_marker(RIGHT, y, stop["then"])]
        parts.append(draw_text(RIGHT + 16, y + 5, stop["then"]["label"], "b"))
    height = TOP + RUNG * (len(case["stops"]) - 1) + 30
    svg = (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="cl-ladder" viewBox="0 0 {WIDTH} {height}" '
        f'width="{DISPLAY_WIDTH}" height="{round(height * DISPLAY_WIDTH / WIDTH)}">'
        f"<style>{style.build_css('.cl-ladder')}{_CSS}</style>{''.join(parts)}</svg>"
    )
    captions = " ".join(stop["caption"] for stop in case["stops"])
    return Picture(svg, f"{payload['title']}: {case['name']}. {captions}")


def _draw_marker(x: float, y: float, marker: JsonObject) -> str:
    slot, transform = marker["slot"], f'transform="translate({x} {y})"'
    if marker["shape"] == "ne":
        return f'<g {transform}><circle class="ink" r="9"/><path class="bars" d="{SIGNS["ne"]}"/></g>'
    if marker["shape"] == "open":
        return f'<circle class="open" r="7" {transform}/>'
    rim = f'<circle class="rim r{slot}" r="9.5"/>' * (marker["shape"] == "decided")
    return f'<g {transform}>{rim}<circle class="s{slot}" r="6.5"/><path class="bars" d="{HATCH_PATHS[slot]}"/></g>'


_CSS = (
    f".cl-ladder{{font-family:{style.FONT}}}text{{fill:var(--ink)}}.title{{font-size:17px;font-weight:650}}"
    ".v{font-size:13px;fill:var(--ink-2)}.b{font-size:14px}.arrow{fill:none;stroke:var(--ink-3);stroke-width:1.3}"
    ".open{fill:var(--surface);stroke:var(--ink);stroke-width:1.6}.ink{fill:var(--ink)}.rim{fill:none;stroke-width:1.6}"
    ".bars{fill:none;stroke:var(--surface);stroke-width:1.4;stroke-linecap:round}"
    + "".join(
        f".s{slot}{{fill:var(--{name})}}.r{slot}{{stroke:var(--{name})}}" for slot, name in enumerate(style.SLOTS)
    )
)
