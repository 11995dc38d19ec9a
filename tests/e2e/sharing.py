"""Helpers for the stage's Share menu and links."""

import base64
import json
import zlib


def share(container, label, nth=0):
    """Click a button in the Share menu of the nth stage in a container."""
    button = container.get_by_role("button", name="Share").nth(nth)
    if button.get_attribute("aria-expanded") == "false":
        button.click()
    container.locator(".cl-share").nth(nth).get_by_role("button", name=label).click()


def encode_link(run, k=3, name="majorityvote"):
    """Return the URL fragment for step `k` of a run, given as JSON data or raw bytes."""
    text = base64.urlsafe_b64encode(zlib.compress(run if isinstance(run, bytes) else json.dumps(run).encode(), 9))
    return f"#run={name}&step={k}&data=1.{text.decode().rstrip('=')}"


def explore(page):
    """Open the page's first figure in the debugger, and return its stage at step 0."""
    page.get_by_role("button", name="Explore").first.click()
    stage = page.get_by_role("dialog").locator(".cl-stage")
    stage.locator(".grip").press("Home")
    stage.locator("[data-do=start]:disabled").wait_for()
    return stage


def simulate_branch(stage):
    """Press "Simulate from here" and wait for a new branch. A counterexample already has two."""
    branches = stage.locator(".cl-branches [data-branch]")
    count = max(branches.count(), 1)
    stage.get_by_role("button", name="Simulate from here").click()
    branches.nth(count).wait_for()
