"""A client and a server of FILEMQ that behave like the C implementation.

    filemq.py client ENDPOINT PATH FOLDER
    filemq.py server ENDPOINT FOLDER ALIAS

They follow the protocol's description and share no code with this project. They halt
where the C implementation halts, hangs or writes the wrong file. They print events as
JSON objects, one per line, and run until standard input ends.
"""

import json
import os
import struct
import sys
import time

import zmq

OHAI, OHAI_OK, ICANHAZ, ICANHAZ_OK, NOM, CHEEZBURGER = 1, 4, 5, 6, 7, 8
HUGZ, HUGZ_OK, KTHXBAI, SRSLY, RTFM = 9, 10, 11, 128, 129
CREATE, DELETE = 1, 2
CHUNK = 1_000_000
SLICE = 1_000_000
MINIMUM = 4 * SLICE + 1
STABLE = 0.3  # seconds without a change before a file is sent; C waits for five


def tell(event, **more):
    sys.stdout.write(json.dumps({"event": event, **more}) + "\n")
    sys.stdout.flush()


class Wrong(Exception):
    """A message that crashes or confuses the C implementation."""


class Reader:
    """Reads the fields of a message and checks that no byte is left."""

    def __init__(self, frame):
        if frame[:2] != b"\xaa\xa3" or len(frame) < 3:
            raise Wrong(f"no FILEMQ: {frame[:16].hex()}")
        self.kind = frame[2]
        self.rest = frame[3:]

    def take(self, size):
        if size > len(self.rest):
            raise Wrong(f"message {self.kind} is cut short")
        taken, self.rest = self.rest[:size], self.rest[size:]
        return taken

    def number(self, size):
        return int.from_bytes(self.take(size), "big")

    def string(self):
        return self.take(self.number(1)).decode()

    def longstr(self):
        return self.take(self.number(4)).decode()

    def hash(self):
        return {self.string(): self.longstr() for _ in range(self.number(4))}

    def end(self):
        if self.rest:
            raise Wrong(f"message {self.kind} has {len(self.rest)} bytes too many")


def head(kind):
    return b"\xaa\xa3" + bytes([kind])


def longstr(text):
    data = text.encode()
    return struct.pack(">I", len(data)) + data


def burger(sequence, operation, name, offset, eof, chunk):
    return (
        head(CHEEZBURGER)
        + struct.pack(">QB", sequence, operation)
        + longstr(name)
        + struct.pack(">QB", offset, eof)
        + struct.pack(">I", 0)
        + struct.pack(">I", len(chunk))
        + chunk
    )


class Client:
    """Subscribes to a path and writes the files that arrive into a directory."""

    def __init__(self, endpoint, path, folder):
        self.path, self.folder = path, folder
        self.socket = zmq.Context().socket(zmq.DEALER)
        self.socket.setsockopt(zmq.LINGER, 0)
        self.socket.connect(endpoint)
        self.state = OHAI
        self.credit = 0
        self.sequence = 0
        self.name = None  # name of the open file
        self.offset = 0
        self.socket.send(head(OHAI) + b"\x06FILEMQ\x00\x02")

    def idle(self):
        """Sends HUGZ after a second without messages."""
        if self.state == CHEEZBURGER:
            self.socket.send(head(HUGZ))

    def receive(self):
        frames = self.socket.recv_multipart()
        if len(frames) != 1:
            raise Wrong(f"{len(frames)} frames")
        r = Reader(frames[0])
        if r.kind == OHAI_OK and self.state == OHAI:
            self.state = ICANHAZ
            self.socket.send(head(ICANHAZ) + longstr(self.path) + bytes(8))
        elif r.kind == ICANHAZ_OK and self.state == ICANHAZ:
            self.state = CHEEZBURGER
            self.refill()
            tell("subscribed")
        elif r.kind == CHEEZBURGER and self.state == CHEEZBURGER:
            self.burger(r)
        elif r.kind == HUGZ_OK:
            tell("hugz-ok")
        elif r.kind in (SRSLY, RTFM):
            r.string()
            tell("refused", count=r.kind)
        else:
            raise Wrong(f"message {r.kind} in state {self.state}")
        r.end()

    def refill(self):
        grant = 0
        while self.credit + grant < MINIMUM:
            grant += SLICE
        if grant:
            self.credit += grant
            self.socket.send(head(NOM) + struct.pack(">QQ", grant, 0))

    def burger(self, r):
        sequence, operation, name = r.number(8), r.number(1), r.longstr()
        offset, eof = r.number(8), r.number(1)
        r.hash()
        chunk = r.take(r.number(4))
        if sequence != self.sequence:
            raise Wrong(f"sequence {sequence}, not {self.sequence}")
        self.sequence += 1
        if len(chunk) > min(CHUNK, self.credit):
            raise Wrong(f"a chunk of {len(chunk)} bytes with credit for {self.credit}")
        if not name.startswith(self.path):
            raise Wrong(f"{name} is not below {self.path}")
        if self.name not in (None, name):
            raise Wrong(f"{name} in the middle of {self.name}")
        path = self.folder + name[len(self.path) :]
        if operation == DELETE:
            if self.name or offset or eof or chunk:
                raise Wrong(f"deletes {name} with leftovers, or in the middle of it")
            os.unlink(path)
            tell("deleted", name=name)
            return
        if offset != (self.offset if self.name else 0) or eof != (0 if chunk else 1):
            raise Wrong(f"{name} at {offset}, eof {eof}, {len(chunk)} bytes; expected at {self.offset}")
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "r+b" if os.path.exists(path) else "wb") as f:
            f.seek(offset)
            f.write(chunk)
        self.name, self.offset = name, offset + len(chunk)
        self.credit -= len(chunk)
        self.refill()
        if not chunk:
            self.name, self.offset = None, 0
            tell("updated", name=name)


class Server:
    """Publishes a directory. Clients get only the changes after their subscription."""

    def __init__(self, endpoint, folder, alias):
        self.folder, self.alias = folder, alias
        self.socket = zmq.Context().socket(zmq.ROUTER)
        self.socket.setsockopt(zmq.LINGER, 0)
        self.socket.bind(endpoint)
        self.clients = {}  # identity: [subscribed, credit, sequence, queue]
        self.seen = self.scan()
        self.last = (0, b"")  # C repeats this offset and chunk in deletions, by mistake
        tell("bound", endpoint=self.socket.getsockopt_string(zmq.LAST_ENDPOINT))

    def scan(self):
        found = {}
        for root, _, names in os.walk(self.folder):
            for name in names:
                path = os.path.join(root, name)
                stat = os.stat(path)
                stable = time.time() - stat.st_mtime > STABLE
                found[self.alias + path[len(self.folder) :]] = (path, stat.st_mtime, stat.st_size, stable)
        return found

    def idle(self):
        now = self.scan()
        patches = []
        for name, (path, mtime, size, stable) in now.items():
            old = self.seen.get(name)
            if stable and (old is None or not old[3] or old[1:3] != (mtime, size)):
                patches.append((CREATE, name, path))
        patches += [(DELETE, name, "") for name, old in self.seen.items() if old[3] and name not in now]
        self.seen = now
        for identity, client in self.clients.items():
            if client[0]:
                client[3] += patches
                self.dispatch(identity, client)

    def dispatch(self, identity, client):
        """Sends all queued changes. Like C, it reads no messages until it has finished."""
        while client[3] and client[1] > 0:
            operation, name, path = client[3].pop(0)
            if operation == DELETE:
                self.send(identity, client, DELETE, name, self.last[0], 0, self.last[1])
                continue
            with open(path, "rb") as f:
                data = f.read()
            for at in range(0, len(data), CHUNK):
                chunk = data[at : at + CHUNK]
                if client[1] < len(chunk):
                    raise Wrong("credit for less than a chunk: C now repeats its last message forever")
                client[1] -= len(chunk)
                self.send(identity, client, CREATE, name, at, 0, chunk)
            self.send(identity, client, CREATE, name, len(data), 1, b"")

    def send(self, identity, client, operation, name, offset, eof, chunk):
        self.socket.send_multipart([identity, burger(client[2], operation, name, offset, eof, chunk)])
        client[2] += 1
        self.last = (offset, chunk)

    def receive(self):
        identity, *frames = self.socket.recv_multipart()
        if len(frames) != 1:
            raise Wrong(f"{len(frames)} frames")
        r = Reader(frames[0])
        client = self.clients.get(identity)
        if r.kind == OHAI:
            if r.string() != "FILEMQ" or r.number(2) != 2:
                raise Wrong("another protocol")
            self.clients.setdefault(identity, [False, 0, 0, []])
            self.reply(identity, OHAI_OK)
        elif client is None:
            self.reply(identity, RTFM, b"\x00")
            return
        elif r.kind == ICANHAZ:
            tell("icanhaz", name=r.longstr(), headers=r.hash(), count=len(r.hash()))
            client[0] = True
            self.reply(identity, ICANHAZ_OK)
        elif r.kind == NOM:
            client[1] += r.number(8)
            if r.number(8):
                raise Wrong("NOM with a sequence")
            self.dispatch(identity, client)
        elif r.kind == HUGZ:
            self.reply(identity, HUGZ_OK)
        elif r.kind == KTHXBAI:
            del self.clients[identity]
            tell("goodbye")
        else:
            raise Wrong(f"message {r.kind}")
        r.end()

    def reply(self, identity, kind, body=b""):
        self.socket.send_multipart([identity, head(kind) + body])


def main():
    role = {"client": Client, "server": Server}[sys.argv[1]]
    tell("up", pid=os.getpid(), libzmq=zmq.zmq_version())
    end = role(*sys.argv[2:])
    poller = zmq.Poller()
    poller.register(end.socket, zmq.POLLIN)
    poller.register(sys.stdin.fileno(), zmq.POLLIN)
    pause = 1000 if role is Client else 100
    due = time.monotonic() + pause / 1000
    try:
        while True:
            for ready, _ in poller.poll(max(0, int(1000 * (due - time.monotonic())))):
                if ready == sys.stdin.fileno():
                    if not os.read(ready, 1 << 16):
                        return
                else:
                    end.receive()
            if time.monotonic() >= due:
                end.idle()
                due = time.monotonic() + pause / 1000
    except (Wrong, OSError, UnicodeDecodeError) as failure:
        tell("halted", wrong=[f"{type(failure).__name__}: {failure}"])


main()
