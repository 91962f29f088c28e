package zyre

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/node"
)

// stopped is a terminal that accepts nothing until it is resumed.
type stopped struct {
	goOn chan struct{}
	mu   sync.Mutex
	out  bytes.Buffer // guarded by mu
}

func (s *stopped) Write(b []byte) (int, error) {
	<-s.goOn
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out.Write(b)
}

func (s *stopped) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.out.String()
}

func TestLogLinesWaitForTheirReader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terminal := &stopped{goOn: make(chan struct{})}
		log, lines := newAsyncLogger(slog.New(slog.NewTextHandler(terminal, nil)))
		log = log.With("a", 1).WithGroup("g").With("b", 2)
		log.Info("first")
		synctest.Wait()
		for i := range 2 * maxLogLines {
			log.Info(fmt.Sprint("line ", i))
		}
		close(terminal.goOn)
		lines.close(t.Context())
		text := terminal.String()
		if n := strings.Count(text, "\n"); n != 1+maxLogLines {
			t.Errorf("%d lines, want %d", n, 1+maxLogLines)
		}
		for _, want := range []string{
			"msg=first a=1 g.b=2\n", fmt.Sprintf(`msg="line %d" a=1 g.b=2 g.lines_dropped=%d`, maxLogLines, maxLogLines), "line 511",
		} {
			if !strings.Contains(text, want) {
				t.Errorf("no %q in\n%.500s", want, text)
			}
		}
		if strings.Count(text, "lines_dropped") != 1 {
			t.Error("missing lines are reported more than once")
		}
	})
}

// A Logger that blocks delays neither a node nor its Close.
func TestStoppedLogger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		terminal := &stopped{goOn: make(chan struct{})}
		l := newLAN()
		alice, hubs := l.hub(t, Config{Name: "alice", Logger: slog.New(slog.NewTextHandler(terminal, nil))})
		bob := l.start(t, Config{Name: "bob", BeaconPort: -1, GossipConnect: hubs})
		for i := range 1000 {
			gossipHandler{hooks.RefTo(alice)}.Note(gossipNote(i))
			alice.logLimiter.write(&node.Note{Text: fmt.Sprint("note ", i)})
		}
		awaitConnected(t, alice, bob)
		roundTrip(t, alice, bob)
		began := time.Now()
		send(t, alice.Close(context.Background()))
		if took := time.Since(began); took > drainTimeout+time.Second {
			t.Errorf("closed after %v", took)
		}
		close(terminal.goOn)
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
