"""Find the repository's public address, and point the pages' links to its files there."""

import re
import subprocess

import yaml

from tools.cache import ROOT

BOOK = ROOT / "book"
GITHUB_REMOTE = re.compile(
    r"""
    (?:[\w+]+://)?                  # scheme
    (?:[^/]+@)?                     # user name or token, which must stay out of the book
    (?:www\.|ssh\.)?github\.com
    (?::\d+/|:/?|/)                 # port, or the separator alone
    (?P<name>[\w.-]+/[\w.-]+?)
    (?:\.git)?/?
    """,
    re.VERBOSE | re.IGNORECASE,
)
PARENT_LINK = re.compile(r"\[(?P<text>[^][]+)\]\((?P<target>\.\./[^)]*)\)")


def read_config():
    """Return the contents of ``_config.yml``."""
    return yaml.safe_load((ROOT / "_config.yml").read_text(encoding="utf-8"))


def read_settings():
    """Return the ``repository`` section of ``_config.yml``."""
    return read_config()["repository"]


def read_remote():
    """Return the URL of the Git remote ``origin``, or an empty string if there is none."""
    command = ["git", "--git-dir", ROOT / ".git", "config", "remote.origin.url"]
    try:
        return subprocess.run(command, capture_output=True, text=True).stdout.strip()
    except FileNotFoundError:  # Git isn't installed.
        return ""


def find_repository_url():
    """Return the address of the remote if it is on GitHub, and otherwise the configured one, which may be empty."""
    if match := GITHUB_REMOTE.fullmatch(read_remote()):
        return f"https://github.com/{match['name']}"
    return read_settings()["url"].rstrip("/")


def link_to_repository(markdown, page):
    """Point the relative links that lead out of ``book/`` at the repository, since the site lacks those files.

    `page` is the path of the file that holds `markdown`. If the repository has no address, only a link's text remains.
    """

    def convert(link):
        target = (page.parent / link["target"]).resolve()
        if target.is_relative_to(BOOK):
            return link[0]
        url = find_repository_url()
        if not url:
            return link["text"]
        branch = read_settings()["branch"]
        path = target.relative_to(ROOT).as_posix()
        return f"[{link['text']}]({url}/blob/{branch}/{path})"

    return PARENT_LINK.sub(convert, markdown)
