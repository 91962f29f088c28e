"""A gateway on one node: it persists two maps, and records all readings. Arguments go to zyre pipe."""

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


send(method="map.keep", params={"map": "readings", "file": "readings.map", "flush": 300})
send(method="map.keep", params={"map": "settings", "file": "settings.map"})
send(method="inbox", params={"service": "history"})
with open("history.txt", "a", encoding="utf-8") as history:
    for line in zyre.stdout or []:
        message = json.loads(line)
        if message.get("method") == "letter":
            letter = message["params"]
            print(letter.get("member", letter["name"]), *letter.get("text", "").split(), file=history, flush=True)
            os.fsync(history.fileno())
            send(id=message["id"], result={})  # Only now is the letter acknowledged.
sys.exit(zyre.wait())
