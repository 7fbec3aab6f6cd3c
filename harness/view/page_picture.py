#!/usr/bin/python3
"""Makes page.png, the picture of the page in the README, anew.

    bazel run //harness/view:rewrite_picture
"""

import os
import pathlib
import subprocess
import sys
import tempfile

sys.path.insert(0, str(pathlib.Path("harness/view").resolve()))
from browser import require_browser, start_browser  # noqa: E402

# The README's example.
TRACE = "corpus/subjects/libraft/two-leaders.textproto"
PICTURE = "harness/view/page.png"
BYTES_MAX = 220_000
SIZE = {"width": 1280, "height": 570, "deviceScaleFactor": 1, "mobile": False}


def main():
    raftproof = os.path.abspath(sys.argv[1])
    root = pathlib.Path(os.environ.get("BUILD_WORKSPACE_DIRECTORY", ""))
    if not (root / PICTURE).is_file():
        sys.exit(f"{root / PICTURE} is missing: start this with bazel run")
    require_browser()
    with tempfile.TemporaryDirectory() as scratch:
        os.environ["HOME"] = scratch
        page = pathlib.Path(scratch, "page.html")
        # The page names the program as it was called.
        subprocess.run(["ci/raftproof", "view", TRACE, "--html", page,
                        "--subject", "ci/subject libraft"],
                       executable=raftproof, cwd=root, check=True,
                       stdout=subprocess.DEVNULL)
        browser = start_browser(scratch)
        try:
            browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride", SIZE)
            browser.get(page.as_uri())
            picture = browser.get_screenshot_as_png()
        finally:
            browser.quit()
    if len(picture) > BYTES_MAX:
        sys.exit(f"the picture has {len(picture)} bytes; the limit is "
                 f"{BYTES_MAX}: make SIZE smaller")
    (root / PICTURE).write_bytes(picture)
    print(f"{PICTURE}: {len(picture)} bytes")


if __name__ == "__main__":
    main()
