package ledger

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/tester/actor"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/trace"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

var alice, bob = zre.ID{0xa1}, zre.ID{0xb0}

// fakeHome is a home whose records a test writes.
type fakeHome struct {
	*Source
	skew time.Duration
	at   time.Duration // by its clock
}

func (l *Ledger) fakeHome(skew time.Duration) *fakeHome {
	return &fakeHome{l.Remote(l.began, skew), skew, time.Duration(l.began) + skew}
}

func (s *fakeHome) emit(after time.Duration, r history.Record) {
	s.at += after
	r.At, r.Life = s.at, 1
	s.Record(&r)
}

// TestAHistoryOfTwoHomes combines two homes whose clocks differ by a minute, with a
// message that was never sent.
func TestAHistoryOfTwoHomes(t *testing.T) {
	file := filepath.Join(t.TempDir(), "trace")
	w, err := trace.Create(file)
	check.NoError(t, err)
	var seen, lines []string
	l := New(Config{
		Trace: w, Seen: func(r *history.Record) { seen = append(seen, r.Kind.String()) },
		Violated: func(line string) { lines = append(lines, line) },
	})
	a, b := l.fakeHome(0), l.fakeHome(time.Minute)
	b.emit(2*time.Millisecond, history.Record{Kind: history.Up, Node: bob, Name: "bob", Mesh: "m"})
	b.emit(2*time.Millisecond, history.Record{Kind: history.Enter, Node: bob, Peer: alice, Name: "alice"})
	a.emit(1*time.Millisecond, history.Record{Kind: history.Up, Node: alice, Name: "alice", Mesh: "m"})
	a.emit(2*time.Millisecond, history.Record{Kind: history.Enter, Node: alice, Peer: bob, Name: "bob"})
	b.emit(2*time.Millisecond, history.Record{Kind: history.Whisper, Node: bob, Peer: alice, N: 2, Seq: 2, From: 1})
	b.emit(1*time.Millisecond, history.Record{Kind: history.Whisper, Node: bob, Peer: alice, N: 4, Seq: 4, From: 1})
	a.Time(int64(a.at + time.Hour))
	a.End() // without a goodbye: alice has crashed
	if got := l.nodeName(bob); got != "bob (B0000000)" {
		t.Errorf("bob is called %q", got)
	}
	b.emit(time.Millisecond, history.Record{Kind: history.Closed, Node: bob})
	b.End()
	r := l.Finish()
	check.NoError(t, w.Close())
	if r.Count != 1 || len(lines) != 1 || len(r.Violations) != 1 || r.Violations[0] != lines[0] {
		t.Fatalf("%d violations: %q, %q", r.Count, r.Violations, lines)
	}
	const want = "at 7ms, rule gap, run 1 of bob (B0000000) with alice (A1000000): whisper 4 after 2, with no EXIT in between"
	if lines[0] != want {
		t.Errorf("got  %s\nwant %s", lines[0], want)
	}
	if f := r.Figures; f.Starts != 2 || f.Crashes != 1 || f.Stops != 1 || f.Delivered != 2 {
		t.Errorf("%+v", f)
	}
	var order []string
	check.NoError(t, trace.Each(file, func(r *history.Record) error {
		order = append(order, r.Kind.String()+" "+history.Short(r.Node))
		return nil
	}))
	const ordered = "up A1000000, up B0000000, ENTER A1000000, ENTER B0000000, WHISPER B0000000, WHISPER B0000000, closed B0000000, crashed A1000000"
	if got := strings.Join(order, ", "); got != ordered {
		t.Errorf("got  %s\nwant %s", got, ordered)
	}
	if len(seen) != len(order) || seen[0] != "up" || seen[1] != "ENTER" {
		t.Errorf("seen as it came: %q", seen)
	}
}

// TestKilling checks that the nodes of a killed home crash when it is killed, not when it
// was last heard.
func TestKilling(t *testing.T) {
	l := New(Config{})
	a := l.fakeHome(0)
	a.emit(0, history.Record{Kind: history.Up, Node: alice})
	a.Killing()
	before := l.Now()
	a.End()
	l.Mark(history.Fault, "something")
	if m := l.Moment(); m.Nodes != 0 {
		t.Errorf("%+v", m)
	}
	if at := l.last; at <= 0 || at < before-time.Second || l.Now() < at {
		t.Errorf("crashed at %v, killed before %v", at, before)
	}
	if actor.Now() < l.began {
		t.Error("time goes back")
	}
}
