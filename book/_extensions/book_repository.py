"""Derive the book's public URLs from its repository's address, which ``tools/repository.py`` finds.

The book is assumed to be on the repository's GitHub Pages, unless ``BOOK_URL`` says where it is. Without an address,
it has no buttons for Binder, the repository or its issues.
"""

import os
from urllib.parse import urlsplit

from tools.repository import find_repository_url

# The theme needs an address before it makes any launch button, even JupyterLite's. No page links to this one.
UNKNOWN_REPOSITORY = "https://github.com/unknown/unknown"


def configure_buttons(app, config):
    options = config.html_theme_options
    if config.book_repository:
        options["repository_url"] = config.book_repository
        options["use_repository_button"] = True
        options["use_issues_button"] = True
    else:
        options["repository_url"] = UNKNOWN_REPOSITORY
        options["launch_buttons"]["binderhub_url"] = ""


def find_site_url(repository):
    """Return the address of the published book with a trailing slash, or None if it is unknown."""
    if url := os.environ.get("BOOK_URL"):
        return url.rstrip("/") + "/"
    if repository.startswith("https://github.com/"):
        owner, name = repository.split("/")[-2:]
        return f"https://{owner}.github.io/{name}/"
    return None


def configure_site(app, config):
    site = find_site_url(config.book_repository)
    if site is None:
        config.notfound_urls_prefix = "/"
        config.suppress_warnings = [*config.suppress_warnings, "sitemap.configuration"]  # A sitemap needs the address.
        return
    config.html_baseurl = config.ogp_site_url = site
    config.notfound_urls_prefix = urlsplit(site).path


def setup(app):
    app.add_config_value("book_repository", find_repository_url(), "env")
    app.connect("config-inited", configure_buttons, priority=100)
    app.connect("config-inited", configure_site, priority=100)
    return {"parallel_read_safe": True, "parallel_write_safe": True}
