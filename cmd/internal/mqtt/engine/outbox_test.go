package engine

import (
	"strings"
	"testing"
)

func TestWindow(t *testing.T) {
	h := started(t)
	for range Window + 2 {
		h.mesh("a=1")
	}
	equal(t, []int{len(h.send()), h.Deliverable(Export) + h.Deliverable(Import)}, 64, 66)
	h.Acknowledged("not authorized")
	equal(t, h.send(), "a=1")
	h.wantDrops("export 1 a: the broker refused it: not authorized")

	h = started(t)
	h.mesh("a="+strings.Repeat("x", windowBytes-2), "b=", "c=")
	equal(t, []int{len(h.send())}, 2)
	h.Acknowledged("")
	equal(t, h.send(), "c=")
}

func TestUnacknowledgedMessagesAreResentInOrder(t *testing.T) {
	h := started(t)
	h.mesh("a=1", "a=2", "a=3")
	h.send()
	h.Acknowledged("")
	h.Disconnected()
	h.mesh("a=4")
	h.connect()
	equal(t, h.send(), "a=2")
	h.Disconnected()
	h.connect()
	h.wantExports("a=2", "a=3", status, "a=4")
}

func TestMessageThatEndsConnectionsIsDropped(t *testing.T) {
	for _, poison := range []string{"m/k=bad", "!m/k=bad"} {
		h := started(t)
		if m := parse(poison); m.Retain {
			h.SetKey("m", "k", m.Payload, Version{})
		} else {
			h.mesh(poison)
		}
		for range maxFailures {
			h.wantDrops()
			equal(t, h.send(), poison)
			h.Disconnected()
			h.Disconnected() // a failed attempt to connect
			h.connect()
		}
		h.wantDrops("export 1 m/k: the connection ended 5 times before the broker acknowledged it")
		if parse(poison).Retain {
			equal(t, h.send(), "!m/k=")
			h.Acknowledged("")
		}
		h.wantExports(status)
		h.SetKey("m", "k", []byte("good"), Version{})
		h.wantExports("!m/k=good")
	}
}

func TestARefusedValueClearsItsTopic(t *testing.T) {
	h := started(t)
	h.SetKey("m", "k", []byte("1"), Version{})
	h.send()
	h.SetKey("m", "k", []byte("2"), Version{})
	h.send()
	h.Acknowledged("quota exceeded")
	equal(t, h.send()) // A clear would remove the newer value.
	h.Acknowledged("quota exceeded")
	equal(t, h.send(), "!m/k=")
	h.Acknowledged("quota exceeded")
	h.wantExports()
	h.wantDrops("export 2 m/k: the broker refused it: quota exceeded",
		"export 1 m/k: the broker refused it: quota exceeded; the topic is not cleared, and may have an outdated value")
}

func TestMaximumPacketSize(t *testing.T) {
	h := started(t)
	h.Connected(h.now, 100)
	h.wantExports(status)
	x := strings.Repeat("x", 100)
	h.mesh("a="+x[:75], "b="+x[:74])
	h.wantExports("b=" + x[:74])
	h.SetKey("m", "a", []byte(x[:54]), Version{})
	h.SetKey("m", "b", []byte(x[:53]), Version{})
	h.SetKey("m", x, nil, Version{})
	h.wantExports("!m/a=", "!m/b="+x[:53])
	h.wantDrops("export 3 m/" + x + ": the broker's maximum packet size is 100 bytes")
	equal(t, []int{varintSize(127), varintSize(128), varintSize(16383), varintSize(16384)}, 1, 2, 2, 3)
}

func TestKeysAndMessagesAlternate(t *testing.T) {
	h := started(t)
	h.outbox.isStateTurn = false
	h.mesh("a=1", "a=2")
	h.SetKey("m", "a", []byte("1"), Version{})
	h.SetKey("m", "b", []byte("2"), Version{})
	h.wantExports("!m/a=1", "a=1", "!m/b=2", "a=2")
}
