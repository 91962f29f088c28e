package zyre

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// withNode runs test in virtual time, with a node that has no peers.
func withNode(t *testing.T, test func(t *testing.T, n *Node)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { test(t, newLAN().start(t, Config{Name: "alice"})) })
}

func wantShutdown(t *testing.T, n *Node, err error, want string) {
	t.Helper()
	got := ""
	if err != nil {
		got = err.Error()
	}
	if got != want {
		t.Errorf("Shutdown returned %q, want %q", got, want)
	}
	if err := n.Join("G"); !errors.Is(err, ErrClosed) {
		t.Errorf("Join after Shutdown: %v, want ErrClosed", err)
	}
}

func TestShutdownClosesLayersInReverseOrder(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		var order []string
		add := func(name string, f func()) (remove func()) {
			return n.OnShutdown(name, func(context.Context) error {
				order = append(order, name)
				f()
				return n.Join(name) // the node is still open
			})
		}
		add("first", func() {})
		removeLater := add("removed by a layer", func() {})
		remove := add("removed", func() {})
		add("second", removeLater)
		add("third", func() { add("added by a layer", func() {}) })
		n.OnShutdown("nil", nil)()
		n.OnShutdown("nil", nil)
		remove()
		remove()
		wantShutdown(t, n, n.Shutdown(t.Context()), "")
		add("too late", func() {})
		wantShutdown(t, n, n.Shutdown(t.Context()), "")
		if want := []string{"third", "added by a layer", "second", "first"}; !slices.Equal(order, want) {
			t.Errorf("closed %q, want %q", order, want)
		}
	})
}

func TestShutdownContinuesAfterFailures(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		full := errors.New("disk full")
		n.OnShutdown("a", func(context.Context) error { return full })
		n.OnShutdown("b", func(context.Context) error { panic("broken") })
		n.OnShutdown("c", func(context.Context) error { runtime.Goexit(); return nil })
		var callers sync.WaitGroup
		for range 3 {
			callers.Go(func() {
				err := n.Shutdown(t.Context())
				wantShutdown(t, n, err, "zyre: closing c: it called runtime.Goexit\nzyre: closing b: panic: broken\nzyre: closing a: disk full")
				if !errors.Is(err, full) {
					t.Errorf("%v does not wrap the layer's error", err)
				}
			})
		}
		callers.Wait()
	})
}

func TestCloseLeavesLayersToShutdown(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		calls := 0
		n.OnShutdown("layer", func(context.Context) error { calls++; return nil })
		send(t, n.Close(t.Context()))
		if calls != 0 {
			t.Error("Close closed a layer")
		}
		wantShutdown(t, n, n.Shutdown(t.Context()), "")
		if calls != 1 {
			t.Errorf("Shutdown closed the layer %d times", calls)
		}
	})
}

func TestShutdownContextOfLayers(t *testing.T) {
	const never = time.Hour
	for name, c := range map[string]struct {
		timeout, cancelAfter, second time.Duration // second is the timeout of a second call
		endsAfter                    time.Duration
		want                         error
	}{
		"deadline":              {5 * time.Second, never, never, 5 * time.Second, context.DeadlineExceeded},
		"canceled before":       {never, 0, never, 2 * time.Second, context.Canceled},
		"expired before":        {0, never, never, 2 * time.Second, context.DeadlineExceeded},
		"expired second call":   {never, never, 0, 2 * time.Second, context.Canceled},
		"canceled during":       {never, time.Minute, never, time.Minute + 2*time.Second, context.Canceled},
		"deadline within grace": {time.Second, 0, never, time.Second, context.DeadlineExceeded},
		"second call":           {never, never, 3 * time.Second, 3 * time.Second, context.Canceled},
	} {
		t.Run(name, func(t *testing.T) {
			withNode(t, func(t *testing.T, n *Node) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer time.AfterFunc(c.cancelAfter, cancel).Stop()
				synctest.Wait()
				began := time.Now()
				n.OnShutdown("slow", func(ctx context.Context) error {
					go func() {
						ctx, cancel := context.WithTimeout(t.Context(), c.second)
						defer cancel()
						_ = n.Shutdown(ctx) // the first call checks the result
					}()
					<-ctx.Done()
					if took := time.Since(began); took != c.endsAfter {
						t.Errorf("the layer's context ended after %v, want %v", took, c.endsAfter)
					}
					return ctx.Err()
				})
				if err := n.Shutdown(ctx); !errors.Is(err, c.want) {
					t.Errorf("Shutdown: %v, want %v", err, c.want)
				}
			})
		})
	}
}

func TestADeadlineDuringShutdownLeavesTheNodeNoGrace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		bob := l.start(t, Config{Name: "bob", Limits: small, BeaconPort: -1})
		alice := l.start(t, Config{Name: "alice", Peers: bob.Endpoints()})
		awaitConnected(t, alice, bob)
		for i := range uint64(1000) {
			send(t, alice.Whisper(t.Context(), bob.ID(), numbered(i, 1024)))
		}
		alice.OnShutdown("slow", func(ctx context.Context) error {
			<-ctx.Done()
			return nil
		})
		const timeout = 3 * time.Second
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		began := time.Now()
		err := alice.Shutdown(ctx)
		if took := time.Since(began); took != timeout || !errors.Is(err, ErrUnconfirmed) || !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Shutdown returned %v after %v", err, took)
		}
	})
}

func TestShutdownAbandonsLayersThatHang(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		hang := func(context.Context) error { <-t.Context().Done(); return nil }
		began := time.Now()
		var reached time.Duration
		n.OnShutdown("last", func(context.Context) error { reached = time.Since(began); return nil })
		n.OnShutdown("b", hang)
		n.OnShutdown("a", hang)
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantShutdown(t, n, n.Shutdown(ctx), "zyre: closing a: still running 1s after its context ended: "+errGraceOver.Error()+"\n"+
			"zyre: closing b: still running 250ms after its context ended: "+errGraceOver.Error())
		if want := 4250 * time.Millisecond; reached != want {
			t.Errorf("the last layer was closed after %v, want %v", reached, want)
		}
	})
}

func TestOneSlowLayerDoesNotAbortTheOthers(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		n.OnShutdown("lease", func(ctx context.Context) error {
			select {
			case <-time.After(1800 * time.Millisecond):
			case <-ctx.Done():
			}
			return ctx.Err()
		})
		n.OnShutdown("HTTP", func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantShutdown(t, n, n.Shutdown(ctx), "zyre: closing HTTP: context canceled: "+errGraceOver.Error())
	})
}

func TestShutdownFromALayer(t *testing.T) {
	withNode(t, func(t *testing.T, n *Node) {
		n.OnShutdown("recursive", n.Shutdown)
		wantShutdown(t, n, n.Shutdown(t.Context()), "")
	})
}

func TestShutdownFlushesWithCanceledContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := newLAN()
		alice := l.start(t, Config{Name: "alice"})
		bob := l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		alice.OnShutdown("farewell", func(ctx context.Context) error { return alice.Whisper(ctx, bob.ID(), numbered(0, 1024)) })
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		wantShutdown(t, alice, alice.Shutdown(ctx), "")
		drain(t, alice, bob, 0, 1)
		if exit := awaitEvent(t, bob, Exit, alice); exit.Reason != ReasonGoodbye {
			t.Errorf("EXIT is %s", &exit)
		}
	})
}
