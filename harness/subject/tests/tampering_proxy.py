"""Passes requests to a correct adapter, with one mistake of an adapter's author.

    tampering_proxy.py MISTAKE ADAPTER

MISTAKE is `ignores:REQUEST`, `omits:EVENT`, `lacks:FIELD` (of the status),
`placeholder`, `counts_runs`, `own_seed`, `fixed_seed`, `stays` or `none`.
"""

import json
import os
import subprocess
import sys
import time


def main() -> None:
    mistake, _, name = sys.argv[1].partition(":")
    adapter = subprocess.Popen(
        sys.argv[2:], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    )
    assert adapter.stdin is not None and adapter.stdout is not None
    runs = 0
    for line in sys.stdin:
        request = json.loads(line)
        runs += request["do"] == "begin"
        if mistake == "ignores" and request["do"] == name:
            request = {"do": "tick", "node": request["node"]}
        if mistake == "fixed_seed" and request["do"] == "start":
            request["seed"] = request["node"]
        print(json.dumps(request), file=adapter.stdin, flush=True)
        reply = json.loads(adapter.stdout.readline())
        if request["do"] == "hello":
            reply["options"] = {}
        events = reply["events"] = reply.get("events") or []
        if mistake == "omits":
            events[:] = [event for event in events if event["is"] != name]
        status = reply.get("status") or {}
        if mistake == "lacks":
            status.pop(name, None)
        if mistake == "placeholder" and status:
            if status["from"] == 1:
                status["log"] = [[0, 0], *status.get("log", [])]
            else:
                status["from"] += 1
        noise = {"counts_runs": runs, "own_seed": os.getpid()}.get(mistake)
        if noise and request["do"] == "start":
            events.append({"is": "sync", "index": noise})
        print(json.dumps(reply), flush=True)
    if mistake == "stays":
        time.sleep(3600)


if __name__ == "__main__":
    main()
