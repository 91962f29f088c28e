package zyre

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/zyre/eventqueue"
	"github.com/zyremesh/go-zyre/node"
)

// A Logger that blocks delays neither a node nor its Close.
func TestStoppedLogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terminal := hosttest.NewStalledBuffer()
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice", Logger: slog.New(slog.NewTextHandler(terminal, nil))})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		for i := range 1000 {
			gossipHandler{alice}.Note(gossipNote(i))
			alice.logLimiter.write(&node.Note{Text: fmt.Sprint("note ", i)})
		}
		awaitConnected(t, alice, bob)
		roundTrip(t, alice, bob)
		began := time.Now()
		send(t, alice.Close(context.Background()))
		if took := time.Since(began); took > eventqueue.DrainTimeout+time.Second {
			t.Errorf("closed after %v", took)
		}
		terminal.Resume()
		synctest.Wait()
		if n := strings.Count(terminal.String(), "\n"); n != 1 {
			t.Errorf("%d lines came after the end: want the one under way", n)
		}
	})
}

// Lines that are logged just before Close are not lost.
func TestLastLogLines(t *testing.T) {
	var out bytes.Buffer
	n := startReal(t, Config{Interface: "lo", BeaconPort: -1, Logger: slog.New(slog.NewTextHandler(&out, nil))})
	n.logLimiter.write(&node.Note{Text: "the last words"})
	send(t, n.Close(context.Background()))
	if !strings.Contains(out.String(), "the last words") {
		t.Errorf("logged:\n%s", &out)
	}
	if _, err := Start(t.Context(), Config{Interface: "lo", BeaconPort: -1, Listen: "192.0.2.1:1", Logger: slog.New(slog.NewTextHandler(io.Discard, nil))}); err == nil {
		t.Error("an inbox at an address that is not ours")
	}
}
