"""A small ZRE node on libzmq, for hosts without C Zyre and pyre. peer.py drives it.

It shares the properties that make those libraries sensitive to a sender's mistakes:

* The inbox is a ROUTER that hands an identity over to its newest connection, and
  discards what it has not read from the previous one.
* Events wait in a bounded queue. While that is full, the node reads nothing and
  answers no PING, but its beacons continue.
* A second HELLO or a gap in the sequence ends the session.

It has no timeouts, and its sequence numbers do not wrap.
"""

import importlib
import json
import queue
import socket
import struct
import subprocess
import threading
from dataclasses import dataclass, field
from typing import Any
from uuid import UUID, uuid4

# Imported by name, so that the type checker gives the same result with and without it.
zmq: Any = importlib.import_module("zmq")

HELLO, WHISPER, SHOUT, JOIN, LEAVE, PING, PING_OK = range(1, 8)
BEACON = struct.Struct(">4s16sH")
BEACON_PREFIX = b"ZRE\x01"
BEACON_INTERVAL = 1.0
MAX_EVENTS = 2000


def short(text: str) -> bytes:
    return bytes([len(text.encode())]) + text.encode()


def long(text: str) -> bytes:
    return struct.pack(">I", len(text.encode())) + text.encode()


class Fields:
    """Reads the fields of a message in order."""

    def __init__(self, data: bytes) -> None:
        self.rest = data

    def take(self, size: int) -> bytes:
        taken = self.rest[:size]
        self.rest = self.rest[size:]
        return taken

    def number(self, width: int) -> int:
        return int.from_bytes(self.take(width), "big")

    def text(self, width: int) -> str:
        """Reads a string whose length has the given number of bytes."""
        return self.take(self.number(width)).decode()


@dataclass
class Peer:
    id: bytes
    mailbox: Any
    name: str = ""
    sent: int = 0
    received: int = 0  # zero until its HELLO arrives
    groups: set[str] = field(default_factory=set)

    def send(self, kind: int, body: bytes = b"", *frames: bytes) -> None:
        self.sent += 1
        self.mailbox.send_multipart([struct.pack(">HBBH", 0xAAA1, kind, 2, self.sent) + body, *frames])


class StandIn:
    """Implements Node of peer.py."""

    def __init__(self, name: str) -> None:
        self.name = name
        self.id = uuid4()
        self.beacon_port = 5670
        self.headers: dict[str, str] = {}
        self.events: queue.Queue[list[bytes]] = queue.Queue(MAX_EVENTS)
        self.is_stopped = threading.Event()
        self.lock = threading.Lock()  # guards the mailboxes, and the fields below
        self.peers: dict[bytes, Peer] = {}
        self.groups: set[str] = set()
        self.status = 0

    def set_interface(self, name: str) -> None:
        address = json.loads(subprocess.check_output(["ip", "-4", "-json", "addr", "show", name]))[0]["addr_info"][0]
        self.host = address["local"]
        self.broadcast = address["broadcast"]

    def set_port(self, port: bytes) -> None:
        self.beacon_port = int(port)

    def set_header(self, name: str, value: str) -> None:
        self.headers[name] = value

    def uuid(self) -> UUID:
        return self.id

    def recv(self) -> list[bytes]:
        return self.events.get()

    def start(self) -> None:
        self.inbox = zmq.Context.instance().socket(zmq.ROUTER)
        self.inbox.setsockopt(zmq.ROUTER_HANDOVER, 1)
        self.port = self.inbox.bind_to_random_port(f"tcp://{self.host}")
        self.udp = socket.socket(type=socket.SOCK_DGRAM)
        self.udp.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.udp.setsockopt(socket.SOL_SOCKET, socket.SO_BROADCAST, 1)
        self.udp.bind((self.broadcast, self.beacon_port))
        self._beacon(self.port)
        threading.Thread(target=self._repeat_beacon, daemon=True).start()
        threading.Thread(target=self._read, daemon=True).start()

    def stop(self) -> None:
        self.is_stopped.set()

    def join(self, group: str) -> None:
        with self.lock:
            self.groups.add(group)
            self._announce(JOIN, group)

    def leave(self, group: str) -> None:
        with self.lock:
            self.groups.remove(group)
            self._announce(LEAVE, group)

    def whisper(self, peer: UUID, frames: list[bytes]) -> None:
        with self.lock:
            self.peers[peer.bytes].send(WHISPER, b"", *frames)

    def shout(self, group: str, frames: list[bytes]) -> None:
        with self.lock:
            for peer in self.peers.values():
                if group in peer.groups:
                    peer.send(SHOUT, short(group), *frames)

    def _announce(self, kind: int, group: str) -> None:
        self.status += 1
        for peer in self.peers.values():
            peer.send(kind, short(group) + bytes([self.status]))

    def _beacon(self, port: int) -> None:
        self.udp.sendto(BEACON.pack(BEACON_PREFIX, self.id.bytes, port), (self.broadcast, self.beacon_port))

    def _repeat_beacon(self) -> None:
        while not self.is_stopped.wait(BEACON_INTERVAL):
            self._beacon(self.port)
        self._beacon(0)

    def _read(self) -> None:
        while not self.is_stopped.is_set():
            readable, _, _ = zmq.select([self.inbox, self.udp], [], [])
            with self.lock:
                events = self._read_message() if self.inbox in readable else self._read_beacon()
            for event in events:
                self.events.put(event)

    def _read_beacon(self) -> list[list[bytes]]:
        datagram, (host, _) = self.udp.recvfrom(BEACON.size)
        _, sender, port = BEACON.unpack(datagram)
        if port == 0:
            return self._remove(sender)
        if sender != self.id.bytes:
            self._connect(sender, f"tcp://{host}:{port}")
        return []

    def _read_message(self) -> list[list[bytes]]:
        identity, head, *frames = self.inbox.recv_multipart()
        _, kind, _, sequence = struct.unpack_from(">HBBH", head)
        fields = Fields(head[6:])
        if kind == HELLO:
            return self._read_hello(identity[1:], fields)
        peer = self.peers.get(identity[1:])
        if peer is None or peer.received == 0:
            return []
        peer.received += 1
        if sequence != peer.received:
            return self._remove(peer.id)
        if kind == PING:
            peer.send(PING_OK)
        if kind == WHISPER:
            return [event_of("WHISPER", peer) + frames]
        if kind == SHOUT:
            return [event_of("SHOUT", peer, fields.text(1)) + frames]
        if kind in (JOIN, LEAVE):
            group = fields.text(1)
            peer.groups ^= {group}
            return [event_of("JOIN" if kind == JOIN else "LEAVE", peer, group)]
        return []

    def _read_hello(self, sender: bytes, fields: Fields) -> list[list[bytes]]:
        is_repeated = sender in self.peers and self.peers[sender].received > 0
        events = self._remove(sender) if is_repeated else []
        endpoint = fields.text(1)
        peer = self._connect(sender, endpoint)
        peer.received = 1
        peer.groups = {fields.text(4) for _ in range(fields.number(4))}
        fields.take(1)  # the status, which libzmq/audit.py checks
        peer.name = fields.text(1)
        headers = {fields.text(1): fields.text(4) for _ in range(fields.number(4))}
        events.append(event_of("ENTER", peer, json.dumps(headers), endpoint))
        return events + [event_of("JOIN", peer, group) for group in peer.groups]

    def _connect(self, peer_id: bytes, endpoint: str) -> Peer:
        """Returns a peer, after connecting to it if it is new."""
        if peer_id in self.peers:
            return self.peers[peer_id]
        peer = Peer(peer_id, zmq.Context.instance().socket(zmq.DEALER))
        peer.mailbox.setsockopt(zmq.IDENTITY, b"\x01" + self.id.bytes)
        peer.mailbox.connect(endpoint)
        hello = short(f"tcp://{self.host}:{self.port}")
        hello += struct.pack(">I", len(self.groups)) + b"".join(map(long, self.groups))
        hello += bytes([self.status]) + short(self.name)
        hello += struct.pack(">I", len(self.headers)) + b"".join(short(k) + long(v) for k, v in self.headers.items())
        peer.send(HELLO, hello)
        self.peers[peer_id] = peer
        return peer

    def _remove(self, peer_id: bytes) -> list[list[bytes]]:
        peer = self.peers.pop(peer_id, None)
        if peer is None:
            return []
        peer.mailbox.close(linger=0)
        return [event_of("EXIT", peer)] if peer.received > 0 else []


def event_of(kind: str, peer: Peer, *details: str) -> list[bytes]:
    """Returns an event in the form that pyre uses."""
    return [kind.encode(), peer.id, peer.name.encode(), *(detail.encode() for detail in details)]
