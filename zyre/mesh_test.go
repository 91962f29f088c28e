package zyre

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

// waitTimeout is a generous timeout for waits that normally end quickly.
const waitTimeout = time.Minute

// until receives events until one satisfies want, and returns it.
func until(t testing.TB, n *Node, what string, want func(*Event) bool) Event {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	var seen []string
	for {
		ev, err := n.Recv(ctx)
		if err != nil {
			t.Fatalf("%s waits for %s: %v; it got %v", n.Name(), what, err, seen)
		}
		if want(&ev) {
			return ev
		}
		seen = append(seen, ev.String())
	}
}

// awaitEvent receives events until one of that kind from that peer.
func awaitEvent(t testing.TB, n *Node, kind EventKind, peer *Node) Event {
	t.Helper()
	what := fmt.Sprintf("%s of %s", kind, peer.Name())
	return until(t, n, what, func(ev *Event) bool { return ev.Kind == kind && ev.Peer == peer.ID() })
}

// awaitConnected waits until all nodes have connected to each other.
func awaitConnected(t testing.TB, nodes ...*Node) {
	t.Helper()
	for _, n := range nodes {
		missing := map[ID]bool{}
		for _, m := range nodes {
			if m != n {
				missing[m.ID()] = true
			}
		}
		until(t, n, "ENTER of all others", func(ev *Event) bool {
			if ev.Kind == Enter {
				delete(missing, ev.Peer)
			}
			return len(missing) == 0
		})
	}
}

func TestNodesConnectExchangeMessagesAndExit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		began := time.Now()
		alice := l.start(t, Config{Name: "alice", Groups: []string{"CHAT"}, Headers: map[string]string{"k": "v"}})
		bob := l.start(t, Config{Name: "bob", Interval: time.Minute})
		enter := awaitEvent(t, bob, Enter, alice)
		if took := time.Since(began); took > 100*time.Millisecond {
			t.Errorf("ENTER after %s on a perfect network", took)
		}
		if enter.Name != "alice" || enter.Headers["k"] != "v" || enter.Endpoint != alice.Endpoints()[0] {
			t.Errorf("ENTER is %s, alice is at %s", &enter, alice.Endpoints())
		}
		if join := awaitEvent(t, bob, Join, alice); join.Group != "CHAT" {
			t.Errorf("JOIN of %q", join.Group)
		}
		awaitEvent(t, alice, Enter, bob)

		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("one"), nil, []byte("three")))
		ev := awaitEvent(t, bob, Whisper, alice)
		if got := fmt.Sprintf("%q", ev.Frames); got != `["one" "" "three"]` || ev.Name != "alice" {
			t.Errorf("WHISPER is %s", &ev)
		}
		send(t, bob.Shout(t.Context(), "CHAT", []byte("hi")))
		if ev = awaitEvent(t, alice, Shout, bob); ev.Group != "CHAT" || string(ev.Frames[0]) != "hi" {
			t.Errorf("SHOUT is %s", &ev)
		}
		send(t, alice.Leave("CHAT"))
		awaitEvent(t, bob, Leave, alice)

		began = time.Now()
		send(t, alice.Close(t.Context()))
		if exit := awaitEvent(t, bob, Exit, alice); exit.Reason != ReasonGoodbye {
			t.Errorf("EXIT is %s", &exit)
		}
		if took := time.Since(began); took > 100*time.Millisecond {
			t.Errorf("a stopped node was gone after %s", took)
		}
		if ev := until(t, alice, "STOP", func(ev *Event) bool { return ev.Kind == Stop }); ev.Peer != alice.ID() {
			t.Errorf("STOP is %s", &ev)
		}
		if _, err := alice.Recv(t.Context()); !errors.Is(err, ErrClosed) {
			t.Errorf("%v after STOP", err)
		}
	})
}

// send fails the test if err is not nil.
func send(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
