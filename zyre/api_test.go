package zyre

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestErrorsSayWhatToDo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		limits := Limits{Message: 1000, Frames: 3}
		alice := l.start(t, Config{Name: "alice", Limits: limits})
		bob := l.start(t, Config{Name: "bob", Limits: limits})
		awaitConnected(t, alice, bob)
		ctx := t.Context()
		ended, cancel := context.WithCancel(ctx)
		cancel()
		stranger, _ := ParseID("0123456789ABCDEF0123456789ABCDEF")
		long := strings.Repeat("g", 256)
		big := make([]byte, 1001)
		for _, c := range []struct {
			name string
			err  error
			is   error
			text string
		}{
			{"whisper to a stranger", alice.Whisper(ctx, stranger, nil), ErrUnknownPeer, stranger.String()},
			{"whisper to oneself", alice.Whisper(ctx, alice.ID(), nil), ErrUnknownPeer, alice.ID().String()},
			{"large whisper", alice.Whisper(ctx, bob.ID(), big), ErrTooLarge, "1000"},
			{"whisper of many frames", alice.Whisper(ctx, bob.ID(), nil, nil, nil, nil), ErrTooLarge, "3"},
			{"large shout to nobody", alice.Shout(ctx, "NOBODY", big), ErrTooLarge, "1000"},
			{"shout to no group", alice.Shout(ctx, "", nil), ErrInvalidGroup, "1 to 255"},
			{"shout to a long group", alice.Shout(ctx, long, nil), ErrInvalidGroup, "256"},
			{"join no group", alice.Join(""), ErrInvalidGroup, "1 to 255"},
			{"join a long group", alice.Join(long), ErrInvalidGroup, "256"},
			{"join what is not UTF-8", alice.Join("\xff"), ErrInvalidGroup, "UTF-8"},
			{"leave a long group", alice.Leave(long), ErrInvalidGroup, "256"},
			{"whisper with a context that ended", alice.Whisper(ended, bob.ID()), context.Canceled, ""},
			{"shout with a context that ended", alice.Shout(ended, "G"), context.Canceled, ""},
		} {
			if !errors.Is(c.err, c.is) || !strings.Contains(c.err.Error(), c.text) {
				t.Errorf("%s: %v; want %v with %q", c.name, c.err, c.is, c.text)
			}
		}
		for _, ep := range []string{"", "127.0.0.1:1", "ipc://x", "tcp://h:0"} {
			if err := alice.Connect(ep); err == nil || !strings.Contains(err.Error(), "tcp://host:port") || strings.Contains(err.Error(), "Config") {
				t.Errorf("connect to %q: %v", ep, err)
			}
		}
		send(t, alice.Shout(ctx, "NOBODY", nil)) // a group without members is not an error
		send(t, alice.Leave("NEVER JOINED"))
		// None of these messages reached bob or used a sequence number.
		send(t, alice.Whisper(ctx, bob.ID(), []byte("still here")))
		awaitEvent(t, bob, Whisper, alice)
	})
}

func TestClosedNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		n := l.start(t, Config{Name: "alice", Groups: []string{"G"}})
		send(t, n.Close(t.Context()))
		send(t, n.Close(t.Context()))
		ctx := t.Context()
		for name, err := range map[string]error{
			"Join": n.Join("G"), "Leave": n.Leave("G"), "Whisper": n.Whisper(ctx, ID{1}),
			"Shout": n.Shout(ctx, "G"), "Connect": n.Connect("tcp://127.0.0.1:1"),
		} {
			if !errors.Is(err, ErrClosed) {
				t.Errorf("%s after Close: %v", name, err)
			}
		}
		if n.Name() != "alice" || len(n.Peers()) != 0 || n.Stats().Peers != 0 {
			t.Error("getters of a closed node")
		}
		kinds := []EventKind{}
		var last error
		for ev, err := range n.Events(ctx) {
			if last = err; err == nil {
				kinds = append(kinds, ev.Kind)
			}
		}
		if !slices.Equal(kinds, []EventKind{Stop}) || !errors.Is(last, ErrClosed) {
			t.Errorf("events %v, then %v", kinds, last)
		}
	})
}

func TestStartFails(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		ended, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := start(ended, Config{}, l.host()); !errors.Is(err, context.Canceled) {
			t.Errorf("start with a context that ended: %v", err)
		}
		host := l.host()
		first, err := start(t.Context(), Config{Listen: "41000"}, host)
		send(t, err)
		if _, err = start(t.Context(), Config{Listen: "41000"}, host); err == nil || !strings.Contains(err.Error(), "41000") {
			t.Errorf("start on a port that is taken: %v", err)
		}
		if len(l.radios) != 1 || len(l.inboxes) != 1 {
			t.Errorf("%d radios and %d inboxes of one node", len(l.radios), len(l.inboxes))
		}
		send(t, first.Close(t.Context()))
	})
}

func TestEventsEndWithTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLAN().start(t, Config{})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		for ev, err := range n.Events(ctx) {
			if err != context.DeadlineExceeded {
				t.Errorf("%s, %v on a lonely node", &ev, err)
			}
		}
		if ctx.Err() == nil {
			t.Error("the iterator ended before its context")
		}
	})
}

// Content is sent as it was during the call, in at least one frame.
func TestCallerKeepsOwnershipOfFrames(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", Groups: []string{"G"}})
		awaitConnected(t, alice, bob)
		until(t, alice, "JOIN", func(ev *Event) bool { return ev.Kind == Join })
		for _, size := range []int{1, 100, sharedContent, sharedContent + 1, 1 << 20} {
			frame := slices.Repeat([]byte{7}, size)
			send(t, alice.Whisper(t.Context(), bob.ID(), frame))
			send(t, alice.Shout(t.Context(), "G", frame, frame))
			clear(frame)
			for _, kind := range []EventKind{Whisper, Shout} {
				ev := awaitEvent(t, bob, kind, alice)
				for _, f := range ev.Frames {
					if len(f) != size || slices.ContainsFunc(f, func(b byte) bool { return b != 7 }) {
						t.Fatalf("%s of %d bytes was changed", kind, size)
					}
				}
			}
		}
		send(t, alice.Whisper(t.Context(), bob.ID()))
		if ev := awaitEvent(t, bob, Whisper, alice); len(ev.Frames) != 1 || len(ev.Frames[0]) != 0 {
			t.Errorf("no frames arrived as %q", ev.Frames)
		}
	})
}

func TestGetters(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Groups: []string{"B", "A"}})
		bob := l.start(t, Config{Name: "bob", Groups: []string{"C"}, Headers: map[string]string{"k": "v"}})
		awaitConnected(t, alice, bob)
		synctest.Wait()
		if g := alice.Groups(); !slices.Equal(g, []string{"A", "B"}) {
			t.Errorf("own groups %v", g)
		}
		if g := alice.PeerGroups(); !slices.Equal(g, []string{"C"}) {
			t.Errorf("peer groups %v", g)
		}
		p, ok := alice.Peer(bob.ID())
		if !ok || p.Name != "bob" || p.Headers["k"] != "v" || p.Endpoint != bob.Endpoints()[0] ||
			p.State != Ready || p.State.String() != "READY" || time.Since(p.LastSeen) > time.Second {
			t.Errorf("bob is %+v, %v", p, ok)
		}
		p.Headers["k"], p.Groups[0] = "changed", "changed"
		if again, _ := alice.Peer(bob.ID()); again.Headers["k"] != "v" || again.Groups[0] != "C" {
			t.Error("a snapshot is shared with the node")
		}
		if ps := alice.PeersByGroup("C"); len(ps) != 1 || ps[0].ID != bob.ID() || len(alice.PeersByGroup("A")) != 0 {
			t.Errorf("members of C: %v", ps)
		}
		if _, ok := alice.Peer(alice.ID()); ok {
			t.Error("a node is its own peer")
		}
		s := alice.Stats()
		if s.Peers != 1 || s.Connections != 2 || s.Sent == 0 || s.Received == 0 || s.Beacons == 0 {
			t.Errorf("stats %+v", s)
		}
	})
}
