"""Runs a node of pyre, or of standin.py, for a Go test: peer.py pyre|standin INTERFACE NAME.

It reads commands from standard input and prints events to standard output, one
JSON object per line, in the same form as ../libzyre/peer.c. See ../README.md.
"""

import base64
import importlib
import json
import os
import sys
import threading
import time
import uuid
from typing import Protocol

from standin import StandIn


class Node(Protocol):
    """The part of pyre.Pyre that is used here. pyre has no type annotations."""

    def set_interface(self, name: str) -> None: ...
    def set_port(self, port: bytes) -> None: ...
    def set_header(self, name: str, value: str) -> None: ...
    def start(self) -> None: ...
    def stop(self) -> None: ...
    def join(self, group: str) -> None: ...
    def leave(self, group: str) -> None: ...
    def whisper(self, peer: uuid.UUID, frames: list[bytes]) -> None: ...
    def shout(self, group: str, frames: list[bytes]) -> None: ...
    def recv(self) -> list[bytes]: ...
    def uuid(self) -> uuid.UUID: ...


def tell(event: dict[str, object]) -> None:
    print(json.dumps(event), flush=True)


def describe(message: list[bytes]) -> dict[str, object]:
    """Converts a message of pyre to an event."""
    kind, peer, name, *rest = message
    event: dict[str, object] = {"event": kind.decode(), "peer": peer.hex(), "name": name.decode()}
    if kind == b"ENTER":
        event["headers"] = json.loads(rest[0])
        event["endpoint"] = rest[1].decode()
    if kind in (b"JOIN", b"LEAVE", b"SHOUT"):
        event["group"] = rest.pop(0).decode()
    if kind in (b"WHISPER", b"SHOUT"):
        event["frames"] = [{"content": base64.b64encode(frame).decode()} for frame in rest]
    return event


def print_events(node: Node, pause: float) -> None:
    """Runs in a thread. Events have their own socket, which the main thread does not use."""
    while True:
        tell(describe(node.recv()))
        time.sleep(pause)


def frames_of(command: dict[str, str]) -> list[bytes]:
    """Decodes the member "frames": each frame in hexadecimal, followed by a comma."""
    return [bytes.fromhex(frame) for frame in command["frames"].split(",")[:-1]]


def burst(node: Node, count: int, size: int, *, shouts: bool) -> None:
    """Starts the node as the client of package plainloop.

    It sends a burst to the first peer that joins a group, and reports when it has received as many whispers.
    """
    node.start()
    received = 0
    while received < count:
        kind, peer, _name, *rest = node.recv()
        received += kind == b"WHISPER"
        for _ in range(count if kind == b"JOIN" else 0):
            if shouts:
                node.shout(rest[0].decode(), [bytes(size)])
            else:
                node.whisper(uuid.UUID(bytes=peer), [bytes(size)])
    tell({"event": "answered"})


def perform(node: Node, command: dict[str, str]) -> None:
    verb = command["do"]
    if verb == "header":
        node.set_header(command["name"], command["value"])
    elif verb == "port":
        node.set_port(command["port"].encode())
    elif verb == "start":
        node.start()
        tell({"event": "started", "peer": node.uuid().hex})
        pause = int(command["pause_ms"]) / 1000
        threading.Thread(target=print_events, args=(node, pause), daemon=True).start()
    elif verb == "burst":
        burst(node, int(command["count"]), int(command["size"]), shouts=command["shouts"] == "true")
    elif verb == "stop":
        node.stop()
    elif verb == "join":
        node.join(command["group"])
    elif verb == "leave":
        node.leave(command["group"])
    elif verb == "whisper":
        node.whisper(uuid.UUID(command["peer"]), frames_of(command))
    elif verb == "shout":
        node.shout(command["group"], frames_of(command))
    else:
        raise ValueError(f"unknown command {verb}")


def main() -> None:
    library, interface, name = sys.argv[1:]
    # Imported by name, so that the type checker gives the same result with and without pyre.
    node: Node = importlib.import_module("pyre").Pyre(name) if library == "pyre" else StandIn(name)
    node.set_interface(interface)
    tell({"event": "up", "pid": os.getpid()})
    for line in sys.stdin:
        perform(node, json.loads(line))
    os._exit(0)  # pyre's threads would keep the process alive


if __name__ == "__main__":
    main()
