"""Draw the outcomes of a parameter sweep as bars with confidence intervals."""

from consensus_lab.viz._types import JsonObject
from consensus_lab.viz.figures import style
from consensus_lab.viz.figures.glyphs import draw_text, wrap
from consensus_lab.viz.figures.picture import Picture

WIDTH, LEFT, BAR, ROW, TOP = 560, 128, 300, 34, 66
CSS = f"""
.cl-bars{{font-family:{style.FONT};font-size:15px}}text{{fill:var(--ink)}}path{{fill:none}}
.title{{font-size:17px;font-weight:650}}.about,.foot{{font-size:14px;fill:var(--ink-2)}}.share{{font-weight:650}}
.track{{fill:var(--line)}}.k0{{fill:var(--red)}}.k1{{fill:var(--blue)}}.ksplit,.kne{{fill:var(--ink)}}.kok{{fill:var(--accent)}}
.kwait{{fill:var(--surface);stroke:var(--ink-3);stroke-width:1.5;stroke-dasharray:3 3}}
.k0+.hatch{{stroke-dasharray:1.4 4.6}}.hatch{{stroke:var(--surface);stroke-opacity:.35;stroke-width:20}}
.k1+.hatch{{stroke-width:1.4}}
.halo{{stroke:var(--surface);stroke-width:5}}.span{{stroke:var(--ink);stroke-width:1.75}}""".replace("\n", "")


def draw_sweep(result: JsonObject, title: str) -> Picture:
    """Draw the output of `consensus_lab.widgets.sweep.handlers.tally_to_json`."""
    parts, y = [draw_text(10, 26, title, "title"), draw_text(10, 48, result["name"], "about")], TOP
    for row in result["rows"]:
        low, high, middle = (round(LEFT + BAR * row["low"], 1), round(LEFT + BAR * row["high"], 1), y + 11)
        width = round(BAR * row["share"], 1)
        span = f"M{low} {middle - 5}v10M{high} {middle - 5}v10M{low} {middle}H{high}"
        parts += [
            draw_text(10, y + 16, row["label"], ""),
            f'<path class="track" d="M{LEFT} {y + 4}h{BAR}v14h{-BAR}z"/>',
            f'<path class="k{row["kind"]}" d="M{LEFT} {y + 1}h{width}v20h{-width}z"/>' if width else "",
            _draw_hatching(row["kind"], width, y + 1),
            f'<path class="halo" d="{span}"/><path class="span" d="{span}"/>',
            draw_text(LEFT + BAR + 14, y + 16, row["text"], "share"),
        ]
        y += ROW
    lines = wrap(result["caption"], WIDTH - 20, 14)
    parts += [draw_text(10, y + 20 + 20 * number, line, "foot") for number, line in enumerate(lines)]
    height = y + 16 + 20 * len(lines)
    svg = (
        f'<svg xmlns="http://www.w3.org/2000/svg" class="cl-bars" viewBox="0 0 {WIDTH} {height}" width="700" '
        f'height="{round(height * 700 / WIDTH)}">'
        f"<style>{style.build_css('.cl-bars')}{CSS}</style>{''.join(parts)}</svg>"
    )
    shares = ", ".join(f"{row['label'].lower()} {row['text']}" for row in result["rows"])
    return Picture(svg, f"{title} {result['name']}: {shares}. {result['caption']}")


def _draw_hatching(kind: str, width: float, y: float) -> str:
    """Hatch red bars vertically and blue bars horizontally, so that they are distinguishable in grayscale."""
    lines = {"0": f"M{LEFT} {y + 10}h{width}", "1": "".join(f"M{LEFT} {y + d}h{width}" for d in (4, 10, 16))}.get(kind)
    return f'<path class="hatch" d="{lines}"/>' if lines and width else ""
