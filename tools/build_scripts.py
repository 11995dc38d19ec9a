"""Install the npm packages and bundle the widgets' JavaScript and CSS, if they have changed."""

import sys

from tools import node
from tools.bootstrap import quote_output
from tools.cache import PACKAGES, WEB, WEB_SOURCES, list_files, run_if_changed

LOCK = WEB / "package-lock.json"
BUNDLES = PACKAGES[0] / "widgets" / "bundles", PACKAGES[1] / "bundles"


def install_packages():
    print("Installing the JavaScript packages...", flush=True)
    arguments = ["ci", "--no-audit", "--no-fund", "--fetch-retry-mintimeout=1000", "--fetch-retry-maxtimeout=5000"]
    result = node.run("npm", *arguments, cwd=WEB, capture_output=True, text=True)
    if result.returncode:
        sys.exit(f"Could not install the JavaScript packages, which needs the npm registry. {quote_output(result)}")


def bundle():
    print("Bundling the widgets...", flush=True)
    if node.run("node", "scripts/bundle.mjs", cwd=WEB).returncode:
        sys.exit("Could not bundle the widgets. Fix the error above.")


def main():
    run_if_changed(install_packages, [LOCK], WEB / "node_modules" / ".stamp")
    sources = list_files(*WEB_SOURCES)
    settings = [LOCK, WEB / "package.json", WEB / "tsconfig.json"]
    run_if_changed(bundle, [*sources, *settings], BUNDLES[0] / ".stamp", BUNDLES)


if __name__ == "__main__":
    main()
