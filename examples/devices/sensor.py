"""A complete device on one node: readings, settings, commands and firmware. Arguments go to zyre pipe."""

import itertools
import json
import os
import shutil
import signal
import subprocess
import sys
import threading
import time

zyre = subprocess.Popen(["zyre", "pipe", *sys.argv[1:]], stdin=subprocess.PIPE, stdout=subprocess.PIPE)
signal.signal(signal.SIGTERM, lambda *_: zyre.terminate())  # The loop ends when the node has shut down.
settings: dict[str, str] = {}
name = ""


def send(**message: object) -> None:
    assert zyre.stdin
    zyre.stdin.write(json.dumps({"jsonrpc": "2.0", **message}).encode() + b"\n")
    zyre.stdin.flush()


def report() -> None:
    for number in itertools.count(1):
        load = f"{os.getloadavg()[0]:.2f}"
        send(method="publish", params={"topic": f"readings/{name}/load", "text": load, "retain": True})
        send(method="post", params={"service": "history", "text": f"{number} {time.time():.0f} {load}"})
        every = settings.get("every", "")
        time.sleep(max(int(every), 1) if every.isdecimal() else 5)


def switch_led(state: object) -> dict[str, object]:
    if state not in ("on", "off"):
        return {"error": {"code": 400, "message": "want on or off"}}
    return {"result": {"text": f"the LED is {state}"}}


def install(path: str) -> dict[str, object]:
    try:
        shutil.copyfile(path, f"{name}.installed")
    except OSError as error:
        return {"error": {"code": 500, "message": str(error)}}
    return {"result": {}}


for line in zyre.stdout or []:
    message = json.loads(line)
    method, params = message.get("method"), message.get("params", {})
    if method == "event" and params["type"] == "READY":
        name = params["name"]
        send(method="map.keep", params={"map": "settings", "file": f"{name}.map"})  # for a reboot without gateways
        send(method="map.watch", params={"map": "settings"})
        send(method="serve", params={"service": "led"})
        send(method="inbox")
        send(method="receive", params={"dir": f"{name}.inbox", "confirm": True, "overwrite": True})
        threading.Thread(target=report, daemon=True).start()
    elif method == "change" and "key" in params:
        settings[params["key"]] = params.get("value", "")
        send(method="log", params={"text": "new settings", "attrs": settings})
    elif method in ("call", "letter"):
        send(id=message["id"], **switch_led(params.get("text")))
    elif method == "install":
        send(id=message["id"], **install(params["path"]))
sys.exit(zyre.wait())
