package zyre

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestWaitPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		l.startAfter(t, time.Minute, Config{Name: "carol"})
		l.startAfter(t, time.Hour, Config{Name: "bob"})
		began := time.Now()
		bob, err := alice.WaitPeer(t.Context(), "bob")
		send(t, err)
		if took := time.Since(began); bob.Name != "bob" || took < time.Hour || took > time.Hour+time.Second {
			t.Errorf("found %q after %s", bob.Name, took)
		}
		// alice can send to bob, and his events are still in the queue.
		send(t, alice.Whisper(t.Context(), bob.ID))
		for _, name := range []string{"carol", "bob"} {
			if ev, err := alice.Recv(t.Context()); err != nil || ev.Kind != Enter || ev.Name != name {
				t.Errorf("the events begin with %s, %v; want ENTER of %s", &ev, err, name)
			}
		}
		if again, err := alice.WaitPeer(t.Context(), "bob"); err != nil || again.ID != bob.ID {
			t.Errorf("who is there already is not found: %v", err)
		}
		second := l.start(t, Config{Name: "bob"})
		awaitEvent(t, alice, Enter, second)
		_, err = alice.WaitPeer(t.Context(), "bob")
		if !errors.Is(err, ErrAmbiguousName) || !strings.Contains(err.Error(), bob.ID.String()) ||
			!strings.Contains(err.Error(), second.ID().String()) {
			t.Errorf("two are called bob: %v", err)
		}
	})
}

func TestWaitGroup(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice, bob := l.start(t, Config{Name: "alice", Groups: []string{"G"}}), l.start(t, Config{Groups: []string{"G"}})
		carol := l.start(t, Config{})
		time.AfterFunc(time.Minute, func() { send(t, bob.Leave("G")) })
		time.AfterFunc(2*time.Minute, func() { send(t, carol.Join("G")) })
		time.AfterFunc(3*time.Minute, func() { send(t, bob.Join("G")) })
		one, err := alice.WaitGroup(t.Context(), "G", 1)
		if err != nil || len(one) != 1 || one[0].ID != bob.ID() {
			t.Errorf("%v are in the group, %v", one, err)
		}
		began := time.Now()
		two, err := alice.WaitGroup(t.Context(), "G", 2)
		if took := time.Since(began); err != nil || len(two) != 2 || took < 3*time.Minute-time.Second || took > 4*time.Minute {
			t.Errorf("%d are in the group after %s, %v", len(two), took, err)
		}
		if none, err := alice.WaitGroup(t.Context(), "G", 0); err != nil || len(none) != 2 {
			t.Errorf("WaitGroup for 0 members returns %v, %v", none, err)
		}
		if _, err := alice.WaitGroup(t.Context(), "", 1); !errors.Is(err, ErrInvalidGroup) {
			t.Errorf("a wait for no group: %v", err)
		}
	})
}

func TestWaitsEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := alice.WaitPeer(ctx, "bob"); err != context.DeadlineExceeded {
			t.Errorf("no peer arrived, but the error is %v", err)
		}
		if err := alice.WaitFor(ctx, func() bool { return true }); err != context.DeadlineExceeded {
			t.Errorf("the context had ended, and the error is %v", err)
		}
		errs := make(chan error)
		for range 10 {
			go func() {
				_, err := alice.WaitPeer(t.Context(), "bob")
				errs <- err
			}()
		}
		synctest.Wait()
		send(t, alice.Close(t.Context()))
		for range 10 {
			if err := <-errs; err != ErrClosed {
				t.Errorf("the node was closed, and the error is %v", err)
			}
		}
		if _, err := alice.WaitGroup(t.Context(), "G", 1); err != ErrClosed {
			t.Errorf("the node is closed, and the error is %v", err)
		}
	})
}

// WaitFor calls its function only after a change.
func TestWaitForDoesNotPoll(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		l.startAfter(t, time.Hour, Config{Name: "bob", Groups: []string{"G"}})
		asked := 0
		send(t, alice.WaitFor(t.Context(), func() bool {
			asked++
			return len(alice.PeersByGroup("G")) > 0
		}))
		if asked > 3 {
			t.Errorf("asked %d times for two events", asked)
		}
	})
}
