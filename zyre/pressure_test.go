package zyre

import (
	"context"
	"encoding/binary"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// numbered returns a frame of size bytes that starts with i.
func numbered(i uint64, size int) []byte {
	b := make([]byte, size)
	binary.BigEndian.PutUint64(b, i)
	return b
}

// fill whispers numbered messages from a to b until there is no room, and returns their
// number.
func fill(t *testing.T, a, b *Node) uint64 {
	t.Helper()
	for i := uint64(0); ; i++ {
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		err := a.Whisper(ctx, b.ID(), numbered(i, 1024))
		cancel()
		switch {
		case err == nil:
		case errors.Is(err, ErrSlowPeer) && errors.Is(err, context.DeadlineExceeded):
			return i
		default:
			t.Fatalf("whisper %d: %v", i, err)
		}
	}
}

// drain receives n numbered whispers and fails if one is missing.
func drain(t *testing.T, from, at *Node, first, n uint64) {
	t.Helper()
	for i := range n {
		ev := until(t, at, "WHISPER", func(ev *Event) bool { return ev.Kind == Whisper || ev.Kind == Exit })
		if ev.Kind == Exit || binary.BigEndian.Uint64(ev.Frames[0]) != first+i {
			t.Fatalf("%s in the place of message %d from %s", &ev, first+i, from.Name())
		}
	}
}

// small has limits that a test can reach.
var small = Limits{QueueMsgs: 16, EventMsgs: 16}

func TestContextEndsOnFullQueueAndTheNextMessageIsInSequence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: time.Hour})
		bob := l.start(t, Config{Name: "bob", Limits: small})
		awaitConnected(t, alice, bob)
		n := fill(t, alice, bob)
		if p, _ := alice.Peer(bob.ID()); p.Queued < small.QueueMsgs {
			t.Errorf("%d messages queued, the limit is %d", p.Queued, small.QueueMsgs)
		}
		if events := bob.Stats().Events; events > 2*64 {
			t.Errorf("%d events wait, the limit is %d and one read", events, small.EventMsgs)
		}
		drain(t, alice, bob, 0, n)
		send(t, alice.Whisper(t.Context(), bob.ID(), numbered(n, 1024)))
		drain(t, alice, bob, n, 1)
	})
}

// A whisper that waits continues as soon as there is room.
func TestWhisperWaitsForRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small})
		bob := l.start(t, Config{Name: "bob", Limits: small})
		awaitConnected(t, alice, bob)
		const messages = 2000
		done := make(chan error, 1)
		go func() {
			for i := range uint64(messages) {
				if err := alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)); err != nil {
					done <- err
					return
				}
			}
			done <- nil
		}()
		synctest.Wait()
		select {
		case err := <-done:
			t.Fatalf("did not wait: %v", err)
		default:
		}
		drain(t, alice, bob, 0, messages)
		send(t, <-done)
	})
}

func TestShoutIsAllOrNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: time.Hour})
		bob := l.start(t, Config{Name: "bob", Limits: small, Groups: []string{"G"}})
		carol := l.start(t, Config{Name: "carol", Groups: []string{"G"}})
		awaitConnected(t, alice, bob, carol)
		fill(t, alice, bob)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		err := alice.Shout(ctx, "G", []byte("to bob and carol"))
		if !errors.Is(err, ErrSlowPeer) || !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("shout with one member full: %v", err)
		}
		send(t, alice.Whisper(t.Context(), carol.ID(), []byte("only you")))
		ev := until(t, carol, "message", func(ev *Event) bool { return ev.Kind == Shout || ev.Kind == Whisper })
		if ev.Kind != Whisper {
			t.Fatalf("carol got a shout that failed")
		}
	})
}

// A peer that accepts no data is disconnected after SlowPeer, and delays a shout until
// then at most.
func TestSlowPeerIsClosed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: 5 * time.Second})
		bob := l.start(t, Config{Name: "bob", Limits: small, Groups: []string{"G"}})
		carol := l.start(t, Config{Name: "carol", Groups: []string{"G"}})
		awaitConnected(t, alice, bob, carol)
		n := fill(t, alice, bob)
		began := time.Now()
		send(t, alice.Shout(t.Context(), "G", []byte("at last")))
		if took := time.Since(began); took > 5*time.Second {
			t.Errorf("bob held up a shout for %s", took)
		}
		awaitEvent(t, carol, Shout, alice)
		exit := awaitEvent(t, alice, Exit, bob)
		if exit.Reason != ReasonOverflow || exit.Lost == 0 || exit.Lost > int(n) {
			t.Errorf("EXIT is %s after %d messages", &exit, n)
		}
	})
}

// While an application does not receive, its node still answers, and peers do not
// consider it dead.
func TestUnreadEvents(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		limits := Limits{QueueMsgs: 100, EventMsgs: 16}
		cfg := Config{Limits: limits, SlowPeer: time.Hour, Expired: 10 * time.Second}
		named := func(name string) Config { cfg.Name = name; return cfg }
		alice, bob := l.start(t, named("alice")), l.start(t, named("bob"))
		carol := l.start(t, Config{Name: "carol", Evasive: time.Second, Expired: 3 * time.Second})
		awaitConnected(t, alice, bob, carol)
		n := fill(t, alice, bob)
		for range 30 {
			<-time.After(time.Second)
			send(t, bob.Whisper(t.Context(), carol.ID(), []byte("hello")))
			send(t, bob.Join("G"))
			send(t, bob.Leave("G"))
			if len(bob.Peers()) != 2 {
				t.Fatal("bob has lost peers")
			}
		}
		<-time.After(30 * time.Second) // carol knows only from PINGs that bob is alive
		for _, p := range carol.Peers() {
			if p.State != Ready || p.RTT != 0 {
				t.Errorf("%s is %s to carol, %s after PING", p.Name, p.State, p.RTT)
			}
		}
		drain(t, alice, bob, 0, n)
		for _, n := range []*Node{alice, bob, carol} {
			if s := n.Stats(); s.Peers != 2 {
				t.Errorf("%s has %d peers", n.Name(), s.Peers)
			}
		}
	})
}

// 100 000 messages arrive in order through queues that are full most of the time.
func TestOrderAndNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		limits := Limits{QueueMsgs: 1000, EventMsgs: 1000}
		alice := l.start(t, Config{Name: "alice", Limits: limits})
		bob := l.start(t, Config{Name: "bob", Limits: limits})
		awaitConnected(t, alice, bob)
		const messages = 100_000
		go func() {
			for i := range uint64(messages) {
				if err := alice.Whisper(t.Context(), bob.ID(), numbered(i, 8)); err != nil {
					t.Error(err)
					return
				}
			}
		}()
		drain(t, alice, bob, 0, messages)
	})
}

// A member that does not read misses messages. The others get them at once.
func TestTryShoutNeverBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: time.Hour})
		bob := l.start(t, Config{Name: "bob", Limits: small, Groups: []string{"G"}})
		carol := l.start(t, Config{Name: "carol", Groups: []string{"G"}})
		awaitConnected(t, alice, bob, carol)
		if missed, err := alice.TryShout("G", []byte("both")); err != nil || len(missed) > 0 {
			t.Fatalf("missed by %v, %v", missed, err)
		}
		awaitEvent(t, carol, Shout, alice)
		awaitEvent(t, bob, Shout, alice)
		n := fill(t, alice, bob)
		began := time.Now()
		for i := range uint64(100) {
			missed, err := alice.TryShout("G", numbered(i, 1024))
			if err != nil || len(missed) != 1 || missed[0] != bob.ID() {
				t.Fatalf("shout %d was missed by %v, %v; want bob", i, missed, err)
			}
			if ev := awaitEvent(t, carol, Shout, alice); binary.BigEndian.Uint64(ev.Frames[0]) != i {
				t.Fatalf("carol got %s in the place of shout %d", &ev, i)
			}
		}
		if took := time.Since(began); took > time.Second {
			t.Errorf("100 shouts took %s", took)
		}
		drain(t, alice, bob, 0, n)
		synctest.Wait()
		if missed, err := alice.TryShout("G", []byte("both again")); err != nil || len(missed) > 0 {
			t.Errorf("missed by %v, %v, after bob has read", missed, err)
		}
		awaitEvent(t, bob, Shout, alice)
		if _, err := alice.TryShout(""); !errors.Is(err, ErrInvalidGroup) {
			t.Errorf("no group: %v", err)
		}
		send(t, alice.Close(t.Context()))
		if _, err := alice.TryShout("G"); !errors.Is(err, ErrClosed) {
			t.Errorf("after Close: %v", err)
		}
	})
}

// A stuck member that reconnects each time it is disconnected does not silence the group.
func TestStuckMemberDoesNotRepeatedlyStallAGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		sensor := l.start(t, Config{Name: "sensor", Limits: Limits{QueueMsgs: 20}})
		good := l.start(t, Config{Name: "good", Groups: []string{"R"}})
		l.start(t, Config{Name: "stuck", Groups: []string{"R"}, Limits: Limits{EventMsgs: 10}})
		_, err := sensor.WaitGroup(t.Context(), "R", 2)
		send(t, err)
		refused, got := 0, 0
		receive := func() {
			for good.Stats().Events > 0 {
				if ev, err := good.Recv(t.Context()); err == nil && ev.Kind == Shout {
					got++
				}
			}
		}
		const readings = 600 // in a minute or more
		for range readings {
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
			if sensor.Shout(ctx, "R", make([]byte, 200_000)) != nil {
				refused++
			}
			cancel()
			<-time.After(50 * time.Millisecond)
			receive()
		}
		// The first time costs Config.SlowPeer: 100 readings.
		if refused > readings/3 {
			t.Errorf("%d of %d readings reached no member", refused, readings)
		}
		if got != readings-refused {
			t.Errorf("%d readings arrived, want %d", got, readings-refused)
		}
		t.Logf("%d of %d readings were sent to nobody", refused, readings)
	})
}
