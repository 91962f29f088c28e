"""A gateway on one node: it persists the settings, and records readings. Arguments go to zyre pipe."""

import json
import os
import signal
import subprocess
import sys

zyre = subprocess.Popen(["zyre", "pipe", *sys.argv[1:]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
signal.signal(signal.SIGTERM, lambda *_: zyre.terminate())  # The loop ends when the node has shut down.


def send(**message: object) -> None:
    assert zyre.stdin
    zyre.stdin.write(json.dumps({"jsonrpc": "2.0", **message}).encode() + b"\n")
    zyre.stdin.flush()


with open("history.txt", "a", encoding="utf-8") as history:
    for line in zyre.stdout or []:
        message = json.loads(line)
        method, params = message.get("method"), message.get("params", {})
        if method == "event" and params["type"] == "READY":
            # Without an ID, a request that SIGTERM interrupts would make the node exit with an error.
            send(id=1, method="map.keep", params={"map": "settings", "file": params["name"] + ".map"})
            send(id=2, method="inbox", params={"service": "history"})
        elif "error" in message:
            print(message["error"]["message"], file=sys.stderr)
        elif method == "letter":
            print(params.get("member", params["name"]), *params.get("text", "").split(), file=history, flush=True)
            os.fsync(history.fileno())
            send(id=message["id"], result={})  # Only now is the letter acknowledged.
sys.exit(zyre.wait())
