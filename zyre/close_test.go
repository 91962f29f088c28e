package zyre

import (
	"context"
	"errors"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Messages that were queued before Close arrive, and then GOODBYE, even if the context
// that Close gets is canceled.
func TestCloseFlushes(t *testing.T) {
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	expired, cancel := context.WithDeadline(context.Background(), time.Time{})
	defer cancel()
	for name, ctx := range map[string]context.Context{"live": context.Background(), "canceled": canceled, "expired": expired} {
		t.Run("Close/"+name, func(t *testing.T) { closeFlushes(ctx, t, (*Node).Close) })
		t.Run("Shutdown/"+name, func(t *testing.T) { closeFlushes(ctx, t, (*Node).Shutdown) })
	}
}

func closeFlushes(ctx context.Context, t *testing.T, stop func(*Node, context.Context) error) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		const messages = 1000 // 1 MiB: more than the network buffers
		for i := range uint64(messages) {
			send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)))
		}
		send(t, stop(alice, ctx))
		drain(t, alice, bob, 0, messages)
		if exit := awaitEvent(t, bob, Exit, alice); exit.Reason != ReasonGoodbye {
			t.Errorf("EXIT is %s", &exit)
		}
	})
}

// A node that closes acknowledges what it has read, so that Exit does not count it as
// lost.
func TestMessagesReadBeforeCloseAreNotLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob", Groups: []string{"G"}})
		awaitConnected(t, alice, bob)
		send(t, alice.Whisper(t.Context(), bob.ID(), []byte("one")))
		send(t, alice.Shout(t.Context(), "G", []byte("two")))
		awaitEvent(t, bob, Shout, alice)
		send(t, bob.Close(t.Context()))
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonGoodbye || exit.Lost != 0 {
			t.Errorf("EXIT is %s", &exit)
		}
	})
}

// One arbitrary ID in 68 looks like that of a NetMQ node, which gets no GOODBYE.
func TestGoodbyeReachesAnyIDOfThisLibrary(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", ID: ID{7: 0x40, 8: 0x80}, BeaconPort: -1})
		bob := l.start(t, Config{Name: "bob", Peers: alice.Endpoints(), BeaconPort: -1})
		awaitConnected(t, alice, bob)
		send(t, bob.Close(t.Context()))
		if exit := awaitEvent(t, alice, Exit, bob); exit.Reason != ReasonGoodbye {
			t.Errorf("EXIT is %s", &exit)
		}
	})
}

// A peer that accepts no data cannot delay Close for long.
func TestCloseIsBounded(t *testing.T) {
	for _, c := range []struct {
		name   string
		limit  time.Duration // deadline of the context; 0 for none
		within time.Duration
		want   error
	}{
		{"by itself", 0, 32 * time.Second, ErrUnconfirmed},
		{"by its context", 100 * time.Millisecond, 100 * time.Millisecond, context.DeadlineExceeded},
		{"by a context that has ended", -1, flushTimeout, context.DeadlineExceeded},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l := newLAN()
				// Without beacons, only GOODBYE tells bob that alice has left, and he
				// does not read it.
				bob := l.start(t, Config{Name: "bob", Limits: small, BeaconPort: -1})
				alice := l.start(t, Config{Name: "alice", SlowPeer: time.Hour, Peers: bob.Endpoints()})
				awaitConnected(t, alice, bob)
				for i := range uint64(1000) {
					send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)))
				}
				ctx := context.Background()
				if c.limit != 0 {
					var cancel func()
					ctx, cancel = context.WithTimeout(ctx, c.limit)
					defer cancel()
				}
				began := time.Now()
				if err := alice.Close(ctx); !errors.Is(err, c.want) {
					t.Errorf("close: %v, want %v", err, c.want)
				}
				if took := time.Since(began); took > c.within {
					t.Errorf("close took %s, want %s at most", took, c.within)
				}
				synctest.Wait()
				if exit := awaitEvent(t, bob, Exit, alice); exit.Reason == "" {
					t.Errorf("EXIT is %s", &exit)
				}
			})
		})
	}
}

// Close wakes callers that wait for events or for room.
func TestCloseWakesBlockedCalls(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small, SlowPeer: time.Hour})
		bob := l.start(t, Config{Name: "bob", Limits: small, Groups: []string{"G"}})
		awaitConnected(t, alice, bob)
		until(t, alice, "JOIN", func(ev *Event) bool { return ev.Kind == Join })
		fill(t, alice, bob)
		errs := make(chan error, 3)
		go func() { errs <- alice.Whisper(context.Background(), bob.ID(), nil) }()
		go func() { errs <- alice.Shout(context.Background(), "G", nil) }()
		go func() {
			for {
				if _, err := alice.Recv(context.Background()); err != nil {
					errs <- err
					return
				}
			}
		}()
		synctest.Wait()
		if err := alice.Close(t.Context()); !errors.Is(err, ErrUnconfirmed) {
			t.Errorf("bob does not read, but Close returns %v", err)
		}
		for range cap(errs) {
			if err := <-errs; !errors.Is(err, ErrClosed) {
				t.Errorf("%v, want ErrClosed", err)
			}
		}
	})
}

// All methods are called while the node ends: no race, no deadlock, and only documented
// errors.
func TestEverythingDuringClose(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Limits: small})
		bob := l.start(t, Config{Name: "bob", Limits: small, Groups: []string{"G"}})
		awaitConnected(t, alice, bob)
		ctx := context.Background()
		calls := []func() error{
			func() error { return alice.Whisper(ctx, bob.ID(), make([]byte, 100)) },
			func() error { return alice.Shout(ctx, "G", make([]byte, 20<<10)) },
			func() error { return alice.Join("H") },
			func() error { return alice.Leave("H") },
			func() error { return alice.Connect("tcp://10.0.0.99:1") },
			func() error { _, err := alice.Recv(ctx); return err },
			func() error { _, err := alice.RecvBatch(ctx, make([]Event, 3)); return err },
			func() error { alice.Peers(); alice.PeersByGroup("G"); alice.PeerGroups(); return nil },
			func() error { alice.Groups(); alice.Endpoints(); alice.Stats(); return nil },
			func() error { alice.Peer(bob.ID()); alice.ID(); alice.Name(); return nil },
			func() error {
				for _, err := range alice.Events(ctx) {
					return err
				}
				return nil
			},
		}
		const goroutines = 64
		var callers, closers sync.WaitGroup
		closed := make(chan struct{})
		for i := range goroutines {
			callers.Go(func() {
				for call := calls[i%len(calls)]; ; {
					select {
					case <-closed:
						return
					case <-time.After(time.Millisecond): // otherwise virtual time cannot advance
					}
					for range 10 {
						if err := call(); err != nil && !errors.Is(err, ErrClosed) && !errors.Is(err, ErrUnknownPeer) {
							t.Error(err)
						}
					}
				}
			})
		}
		for range 300 {
			if _, err := bob.Recv(ctx); err != nil {
				t.Error(err)
			}
		}
		go func() {
			for range bob.Events(t.Context()) {
			}
		}()
		for range 4 {
			closers.Go(func() { send(t, alice.Close(ctx)) })
		}
		closers.Wait()
		close(closed)
		callers.Wait()
	})
}
