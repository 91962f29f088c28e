"""A receiver as strict as the C implementation. It reports the errors on which C aborts."""

import struct

HELLO, WHISPER, SHOUT, JOIN, LEAVE, LEADER = 1, 2, 3, 4, 5, 9
MODULUS, STATUS_MODULUS = 65536, 256


class Audit:
    """Checks the messages of a node, starting with HELLO: sequence, status, and the content of a flood."""

    def __init__(self):
        self.counts = {}
        self.sequence = 0
        self.status = 0
        self.wrong = []
        self.identity = None

    def take(self, identity, frames):
        """Checks one message from a ROUTER."""
        head = frames[0]
        if len(head) < 6 or head[:2] != b"\xaa\xa1" or head[3] != 2:
            self._complain(f"not ZRE 2: {head.hex()}")
            return
        kind, sequence = head[2], struct.unpack(">H", head[4:6])[0]
        self._identity(identity)
        self._sequence(kind, sequence)
        if kind == HELLO:
            self._hello(head)
        elif kind in (JOIN, LEAVE):
            self._toggle(head)
        elif kind == WHISPER:
            self._whisper(frames)
        if kind not in (WHISPER, SHOUT) and len(frames) != 1:
            self._complain(f"message {kind} has {len(frames)} frames")
        self.counts[kind] = self.counts.get(kind, 0) + 1

    def reached(self, kind, count):
        """Reports whether at least count messages of that kind have arrived."""
        return self.counts.get(kind, 0) >= count

    def report(self):
        """Returns the results so far."""
        return {
            "counts": {str(kind): n for kind, n in self.counts.items()},
            "sequence": self.sequence,
            "status": self.status,
            "wrong": self.wrong,
        }

    def _identity(self, identity):
        if self.identity is None:
            self.identity = identity
        if len(identity) != 17 or identity[0] != 1 or identity != self.identity:
            self._complain(f"identity {identity.hex()}")

    def _sequence(self, kind, sequence):
        want = 1 if kind == HELLO else (self.sequence + 1) % MODULUS
        if kind == HELLO and self.counts:
            self._complain("HELLO is not the first message")
        if sequence != want:
            self._complain(f"message {kind} has sequence {sequence}, not {want}")
        self.sequence = sequence

    def _hello(self, head):
        at = 6 + 1 + head[6]
        (count,) = struct.unpack(">I", head[at : at + 4])
        at += 4
        for _ in range(count):
            (size,) = struct.unpack(">I", head[at : at + 4])
            at += 4 + size
        self.status = head[at]

    def _toggle(self, head):
        want = (self.status + 1) % STATUS_MODULUS
        size = head[6]
        if len(head) != 8 + size:
            self._complain(f"JOIN or LEAVE of {len(head)} bytes with a group of {size}")
        self.status = head[-1]
        if self.status != want:
            self._complain(f"status {self.status}, not {want}")

    def _whisper(self, frames):
        want = self.counts.get(WHISPER, 0)
        if len(frames) != 2 or frames[1][:8] != want.to_bytes(8, "big"):
            self._complain(f"whisper {want} has content {frames[1][:16].hex()}")

    def _complain(self, text):
        if len(self.wrong) < 10:
            self.wrong.append(text)
