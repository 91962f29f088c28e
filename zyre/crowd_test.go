package zyre

import (
	"encoding/binary"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/budget"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// whisperBytes returns the bytes of n numbered whispers that follow a HELLO, and of a GOODBYE.
func whisperBytes(n int) (b []byte) {
	for i := range n {
		b = append(b, onWire(zre.Msg{Kind: zre.KindWhisper, Seq: uint16(i + 2), Content: [][]byte{numbered(uint64(i), 20)}})...)
	}
	return append(b, onWire(zre.Msg{Kind: zre.KindGoodbye, Seq: uint16(n + 2)})...)
}

// hears fails unless n receives ENTER, count whispers in order and EXIT.
func hears(t *testing.T, n *Node, count int) {
	t.Helper()
	until(t, n, "ENTER", func(ev *Event) bool { return ev.Kind == Enter })
	for i := range count {
		ev := until(t, n, "WHISPER", func(ev *Event) bool { return ev.Kind == Whisper || ev.Kind == Exit })
		if ev.Kind == Exit || binary.BigEndian.Uint64(ev.Frames[0]) != uint64(i) {
			t.Fatalf("%s in the place of message %d", &ev, i)
		}
	}
	until(t, n, "EXIT", func(ev *Event) bool { return ev.Kind == Exit })
}

// A peer may send many messages before this node has connected to it: all arrive.
func TestBurstArrivesBeforeThePeerIsDialed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 50_000
		l := newLAN()
		host := l.host()
		host.turns = budget.NewDials(1)
		occupy(t, host.turns, 1200*time.Millisecond, true)
		bob, err := start(t.Context(), Config{Name: "bob"}, host)
		send(t, err)
		defer bob.Close(t.Context())
		s := l.stranger(t, func(c *link.Conn) { c.Start(&mute{}) })
		nc := s.greets(t, bob, nil)
		go func() { _, _ = nc.Write(whisperBytes(count)) }()
		<-time.After(time.Second)
		if len(bob.Peers()) > 0 {
			t.Fatal("entered before it was reached")
		}
		hears(t, bob, count)
	})
}

// The messages of a peer arrive even if it has left before this node reads them.
func TestBurstFromAPeerThatHasLeft(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const count = 5000
		l := newLAN()
		bob := l.start(t, Config{Name: "bob"})
		s := l.stranger(t, nil)
		send(t, s.in.Close())
		s.greets(t, bob, whisperBytes(count))
		hears(t, bob, count)
	})
}

// mute is a peer that reads everything and sends nothing.
type mute struct{}

func (*mute) Receive(*link.Conn, *link.Batch) {}
func (*mute) Wrote(*link.Conn, int, int)      {}
func (*mute) Closed(*link.Conn, error)        {}
