"""A page can have pictures, frames and formulas, and the build names whatever won't work."""

from types import SimpleNamespace

import book_policy
import nbformat
import pytest
from book_policy import BlockedContent
from sphinx.errors import ConfigError

from tests.tools.small_book import PIXEL, build_page
from tools.notebooks import METADATA

pytestmark = pytest.mark.ci


def build(folder, markdown, attachments=None, **settings):
    cell = nbformat.v4.new_markdown_cell(f"# Title\n\n{markdown}")
    if attachments:
        cell.attachments = attachments
    nbformat.write(nbformat.v4.new_notebook(cells=[cell], metadata=METADATA), folder / "index.ipynb")
    return build_page(folder, "book_embeds", "book_policy", myst_enable_extensions=["dollarmath"], **settings)


def test_pasted_pictures_are_in_the_page(tmp_path):
    attachments = {name: {"image/png": PIXEL} for name in ("a.png", "my board.png")}
    markdown = '![One](attachment:a.png) <img src="attachment:my%20board.png" alt="Two" width="9">'
    html, warnings = build(tmp_path, markdown, attachments)
    assert not warnings and html.count(f"data:image/png;base64,{PIXEL}") == 2


def test_embedded_file_is_copied_unchanged(tmp_path):
    (tmp_path / "vote.html").write_text("<p>A saved figure</p>")
    for _ in range(2):
        _, warnings = build(tmp_path, '<iframe src="vote.html#figure=vote" title="A vote"></iframe>')
        assert not warnings
        assert (tmp_path / "_build" / "html" / "vote.html").read_text() == "<p>A saved figure</p>"


@pytest.mark.parametrize(
    ("path", "problem"),
    [("gone.html", "must exist"), ("../up.html", "must be in the repository"), ("index.html", "a page's name")],
)
def test_file_that_cannot_be_embedded_is_reported(tmp_path, path, problem):
    (tmp_path / "index.html").touch()
    _, warnings = build(tmp_path, f'<iframe src="{path}"></iframe>')
    assert problem in warnings and "index.ipynb" in warnings


@pytest.mark.parametrize(
    ("markdown", "has_math"), [("A majority is $n/2 + 1$.", True), (r"<span>\$</span>5 or <span>\$</span>9", False)]
)
def test_mathjax_comes_from_the_site_and_only_with_a_formula(tmp_path, markdown, has_math):
    html, _ = build(tmp_path, markdown)
    assert ('src="_static/mathjax/tex-svg.js' in html) == has_math and "cdn" not in html
    assert (tmp_path / "_build" / "html" / "_static" / "mathjax").exists() == has_math


def test_other_host_is_named_until_it_is_allowed(tmp_path):
    markdown = '<iframe src="https://video.example/1"></iframe>'
    _, warnings = build(tmp_path, markdown)
    assert "add video.example to embed_hosts" in warnings
    html, warnings = build(tmp_path, markdown, embed_hosts=["video.example"])
    policy = html.split('Policy" content="')[1].partition('"')[0]
    allowing = {directive.split()[0] for directive in policy.split(";") if "video.example" in directive}
    assert not warnings and allowing == {"frame-src", "img-src", "media-src"}


@pytest.mark.parametrize("hosts", ["video.example", ["https://video.example/1"], ["a; connect-src *"]])
def test_malformed_hosts_are_refused(tmp_path, hosts):
    with pytest.raises(ConfigError, match="must be a list of host names"):
        build(tmp_path, "Text", embed_hosts=hosts)


@pytest.mark.parametrize(
    ("html", "count"),
    [
        ('<img src="https://a.allowed.example/x.png"><video src="data:video/mp4,"><a href="https://b.example">', 0),
        ('<img src="//b.example/x.png"><video poster="https://b.example/p"><source src="https://b.example/v">', 3),
        ('<script src="https://a.allowed.example/x.js"></script><link href="https://b.example/x.css">', 2),
        ('<button onclick="go()"><object data="a.pdf"><iframe src="data:text/html,">', 3),
        ("<script>const urls = ['https://b.example/x.js']; document.createElement('script')</script>", 1),
        ('<script type="application/javascript">createElement("script").src = "https://b.example"</script>', 1),
        ('<script>createElement("script").src = "own.js"</script><script>a.href = "https://b.example"</script>', 0),
        ('<iframe srcdoc="&lt;script src=&quot;https://b.example/x.js&quot;&gt; &lt;/script&gt;"></iframe>', 1),
        ('<iframe srcdoc="<script>draw()</script><img src=//b.example/x.png>"></iframe>', 2),
        ('<iframe srcdoc="<script src=own.js></script><img src=//a.allowed.example/x.png>"></iframe>', 0),
    ],
)
def test_blocked_content_is_found(html, count):
    assert len(BlockedContent(html, ["*.allowed.example"]).problems) == count


@pytest.mark.parametrize(
    ("theme", "settings", "problem"),
    [
        ({"analytics": {"google_analytics_id": "G-1"}}, {}, "html.analytics"),
        ({"analytics": {"plausible_analytics_domain": "book.example"}}, {}, "html.analytics"),
        ({}, {"comments_config": {"hypothesis": True}}, "html.comments"),
        ({}, {"comments_config": {"utterances": {"repo": "alice/fork"}}}, "html.comments"),
        ({"launch_buttons": {"thebe": True}}, {}, "launch_buttons.thebe"),
        ({"announcement": "https://b.example/news.html"}, {}, "html.announcement"),
        ({"announcement": '<img src="https://b.example/new.png">'}, {}, "add b.example to embed_hosts"),
        ({"extra_footer": '<img src="https://b.example/by.png">'}, {}, "add b.example to embed_hosts"),
        ({}, {"html_js_files": [("https://b.example/x.js", {})]}, "https://b.example/x.js"),
        ({}, {"html_css_files": [("https://b.example/x.css", {})]}, "https://b.example/x.css"),
        ({"extra_footer": '<img src="https://b.example/by.png">'}, {"embed_hosts": ["b.example"]}, None),
    ],
)
def test_blocked_setting_is_named(theme, settings, problem, monkeypatch):
    warnings = []
    monkeypatch.setattr(book_policy.logger, "warning", warnings.append)
    defaults = {"embed_hosts": [], "html_js_files": [], "html_css_files": []}
    book_policy.report_blocked_settings(None, SimpleNamespace(html_theme_options=theme, **defaults | settings))
    assert [problem in text for text in warnings] == ([True] if problem else [])
