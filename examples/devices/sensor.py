"""A device that reports its load, follows a setting, and obeys a command. Arguments go to zyre pipe."""

import json
import os
import subprocess
import sys
import threading
import time

zyre = subprocess.Popen(["zyre", "pipe", *sys.argv[1:]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
settings: dict[str, str] = {}


def send(**message: object) -> None:
    assert zyre.stdin
    zyre.stdin.write(json.dumps({"jsonrpc": "2.0", **message}).encode() + b"\n")
    zyre.stdin.flush()


def report(name: str) -> None:
    while True:
        load = f"{os.getloadavg()[0]:.2f}"
        send(method="map.set", params={"map": "readings", "key": f"{name}/load", "text": load})
        every = settings.get("every", "")
        time.sleep(max(int(every), 1) if every.isdecimal() else 5)


send(method="map.watch", params={"map": "settings"})
send(method="serve", params={"service": "led"})
for line in zyre.stdout or []:
    message = json.loads(line)
    method, params = message.get("method"), message.get("params", {})
    if method == "event" and params["type"] == "READY":
        threading.Thread(target=report, args=[params["name"]], daemon=True).start()
    elif method == "change" and "key" in params:
        settings[params["key"]] = params.get("value", "")
        send(method="log", params={"text": "new settings", "attrs": settings})
    elif method == "call" and params.get("text") in ("on", "off"):
        send(id=message["id"], result={"text": f"the LED is {params['text']}"})
    elif method == "call":
        send(id=message["id"], error={"code": 400, "message": "want on or off"})
sys.exit(zyre.wait())
