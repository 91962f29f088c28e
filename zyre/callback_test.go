package zyre

import (
	"context"
	"errors"
	"log"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// errorLog collects log lines.
type errorLog struct{ recordingObserver }

func (l *errorLog) Write(line []byte) (int, error) {
	l.write("%s", line)
	return len(line), nil
}

func (l *errorLog) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(l, &slog.HandlerOptions{Level: slog.LevelError}))
}

// want checks that the first line contains all parts.
func (l *errorLog) want(t *testing.T, parts ...string) {
	t.Helper()
	synctest.Wait()
	lines := l.take()
	for _, part := range parts {
		if len(lines) == 0 || !strings.Contains(lines[0], part) {
			t.Errorf("the log is %q, want %q", lines, part)
		}
	}
}

// callbackKinds contains a function for each kind of callback, which makes alice run f in it.
var callbackKinds = map[string]func(t *testing.T, alice, bob *Node, f func()){
	"Handle": func(t *testing.T, alice, bob *Node, f func()) {
		stop, err := alice.Handle("x", func(*Event) { f() })
		send(t, err)
		defer stop()
		send(t, bob.Whisper(t.Context(), alice.ID(), []byte("x")))
		synctest.Wait()
	},
	"Event": func(t *testing.T, alice, bob *Node, f func()) {
		defer alice.Observe(Observer{Event: func(*Event) { f() }})()
		send(t, bob.Join("G"))
		synctest.Wait()
	},
	"Group": func(t *testing.T, alice, _ *Node, f func()) {
		defer alice.Observe(Observer{Group: func(EventKind, string) { f() }})()
		send(t, alice.Join("G"))
	},
	"Message": func(t *testing.T, alice, _ *Node, f func()) {
		defer alice.Observe(Observer{Message: func(Message) { f() }})()
		send(t, alice.Shout(t.Context(), "empty"))
	},
	"Present": func(_ *testing.T, alice, _ *Node, f func()) {
		alice.Observe(Observer{Present: true, Event: func(*Event) { f() }})()
	},
}

// inEachCallback runs f in each kind of callback, and then checks the log and that the node works.
func inEachCallback(t *testing.T, f func(t *testing.T, alice, bob *Node), logged ...string) {
	for name, run := range callbackKinds {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var errs errorLog
				l := newLAN()
				alice := l.start(t, Config{Name: "alice", Logger: errs.logger()})
				bob := l.start(t, Config{Name: "bob"})
				awaitConnected(t, alice, bob)
				run(t, alice, bob, func() { f(t, alice, bob) })
				errs.want(t, logged...)
				send(t, alice.Whisper(t.Context(), bob.ID()))
				awaitEvent(t, bob, Whisper, alice)
				send(t, bob.Whisper(t.Context(), alice.ID()))
				awaitEvent(t, alice, Whisper, bob)
			})
		})
	}
}

func TestCallFromCallbackReturnsAnError(t *testing.T) {
	errOf := func(_ any, err error) error { return err }
	inEachCallback(t, func(t *testing.T, n, bob *Node) {
		defer func() {
			if p := recover(); p != nil {
				t.Errorf("a method panicked: %v", p)
			}
		}()
		ctx := context.Background()
		var watchErr error
		for _, err := range n.WatchPeers(ctx) {
			watchErr = err
		}
		for name, err := range map[string]error{
			"Whisper":         n.Whisper(ctx, bob.ID()),
			"WhisperBatch":    errOf(n.WhisperBatch(ctx, bob.ID(), [][]byte{{1}})),
			"Shout":           n.Shout(ctx, "G"),
			"TryShout":        errOf(n.TryShout("G")),
			"ShoutLatest":     n.ShoutLatest("G", "key"),
			"Join":            n.Join("H"),
			"Leave":           n.Leave("H"),
			"Connect":         n.Connect("tcp://127.0.0.1:1"),
			"Handle":          errOf(n.Handle("y", nil)),
			"WaitPeer":        errOf(n.WaitPeer(ctx, "bob")),
			"WaitGroup":       errOf(n.WaitGroup(ctx, "G", 1)),
			"Publish":         n.Publish(ctx, "a", nil),
			"Subscribe":       errOf(n.Subscribe("a")),
			"WaitSubscribers": n.WaitSubscribers(ctx, "a", 1),
			"WatchPeers":      watchErr,
			"Close":           n.Close(ctx),
			"Shutdown":        n.Shutdown(ctx),
		} {
			if !errors.Is(err, ErrInCallback) {
				t.Errorf("%s returned %v", name, err)
			}
		}
	}, "called the node", "another goroutine", "callback_test.go")
}

func TestQueryFromCallbackAbortsIt(t *testing.T) {
	for name, query := range map[string]func(*Node){
		"Peers":    func(n *Node) { n.Peers() },
		"Stats":    func(n *Node) { n.Stats() },
		"Diagnose": func(n *Node) { n.Diagnose() },
		"Observe":  func(n *Node) { n.Observe(Observer{}) },
	} {
		inEachCallback(t, func(t *testing.T, n, _ *Node) {
			query(n)
			t.Errorf("%s returned", name)
		}, "called the node", "(*Node)."+name)
	}
}

func TestPanicInCallbackIsLogged(t *testing.T) {
	inEachCallback(t, func(*testing.T, *Node, *Node) { panic("boom") }, "panicked", "boom", "callback_test.go")
}

func TestCallbackMayStopItself(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var errs errorLog
		var calls recordingObserver
		l := newLAN()
		alice := l.start(t, Config{Name: "alice", Logger: errs.logger()})
		bob := l.start(t, Config{Name: "bob"})
		awaitConnected(t, alice, bob)
		var stopHandler, stopObserver func()
		stopObserver = alice.Observe(Observer{
			Event:   func(*Event) { calls.write("event") },
			Group:   func(EventKind, string) { calls.write("group") },
			Message: func(Message) { calls.write("message") },
		})
		stopHandler, err := alice.Handle("x", func(*Event) {
			stopHandler()
			stopObserver()
			calls.write("handled")
		})
		send(t, err)
		alice.Stats() // orders the assignments above before the callback
		_, err = bob.WhisperBatch(t.Context(), alice.ID(), [][]byte{[]byte("x1")}, [][]byte{[]byte("x2")})
		send(t, err)
		if ev := awaitEvent(t, alice, Whisper, bob); string(ev.Frames[0]) != "x2" {
			t.Errorf("the application received %s, want the second message", &ev)
		}
		send(t, alice.Join("G"))
		send(t, bob.Join("G"))
		synctest.Wait()
		if got := append(calls.take(), errs.take()...); !slices.Equal(got, []string{"message", "handled"}) {
			t.Errorf("calls and errors: %q", got)
		}
		_, err = alice.Handle("x", func(*Event) {})
		send(t, err)
	})
}

// lineChannel is a log that a test can wait for.
type lineChannel chan string

func (c lineChannel) Write(line []byte) (int, error) {
	c <- string(line)
	return len(line), nil
}

// This test uses real time: virtual time stands still while a goroutine waits for a mutex.
func TestBlockedCallbackIsLoggedEvenWithoutALogger(t *testing.T) {
	long.Only(t)
	lines := make(lineChannel, 10)
	defer log.SetFlags(log.Flags()) // slog.SetDefault changes package log too
	defer log.SetOutput(log.Writer())
	defer slog.SetDefault(slog.Default())
	slog.SetDefault(slog.New(slog.NewTextHandler(lines, nil)))
	n := newLAN().start(t, Config{})
	n.Observe(Observer{Group: func(EventKind, string) {
		select {
		case line := <-lines:
			if !strings.Contains(line, "level=ERROR") || !strings.Contains(line, "is blocked") {
				t.Errorf("the log is %q", line)
			}
		case <-time.After(time.Minute):
			t.Error("nothing was logged")
		}
	}})
	send(t, n.Join("G"))
}
