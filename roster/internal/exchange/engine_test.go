package exchange

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/peerwait"
	"github.com/zyremesh/go-zyre/zre"
)

// A script plays a node with the roster 1a. A roster is a serial number and a letter for its hash.
// The first letter of a node's name stands for its member. The commands are:
//
//	enter NODE, exit NODE, want NODE    the inputs of these names
//	have NODE ROSTER [unsaved]          likewise
//	text NODE ROSTER                    a text arrives; "bad" has a false signature
//	folder ROSTER                       the directory has a newer roster
//	pass TIME [meeting|dialing]         time passes, perhaps while a dial is under way
//	holders                             who has the roster
type script struct {
	e   *Engine
	now mono.Time
	out strings.Builder
}

func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(t *testing.T) func(string) string {
		s := &script{e: New(0, readVersion("1a"), 0)}
		return func(command string) string {
			s.out.Reset()
			s.do(enginetest.Read(t, command))
			return s.out.String()
		}
	})
}

func readVersion(word string) Version {
	return Version{Serial: uint64(word[0] - '0'), Hash: [32]byte{word[1]}}
}

func (s *script) do(l *enginetest.Line) {
	switch word := l.Word(); word {
	case "enter":
		id := l.Node()
		s.show(s.e.Entered(s.now, id, curve.Key{id[0]}))
	case "exit":
		s.show(s.e.Exited(s.now, l.Node()))
	case "want":
		s.show(s.e.Want(l.Node()))
	case "have":
		s.show(s.e.Have(s.now, l.Node(), readVersion(l.Word()), l.Word() == "unsaved"))
	case "text":
		s.text(l.Node(), l.Word())
	case "folder":
		s.show(s.e.Changed(s.now, readVersion(l.Word()), 0))
	case "pass":
		end := s.now.Add(l.Duration())
		evidence := map[string]peerwait.Evidence{"meeting": peerwait.Connecting, "dialing": peerwait.Possible}[l.Word()]
		l.Pass(&s.now, end, s.e.Next, func() { s.show(s.e.Tick(s.now, evidence)) })
	case "holders":
		h := s.e.Holders()
		s.print("have [%s], unsaved [%s], lack [%s]", members(h.Have), members(h.Unsaved), members(h.Lack))
	default:
		l.Fail("no command %q", word)
	}
}

func (s *script) text(from zre.ID, roster string) {
	switch {
	case !s.e.Accepts(from):
		s.print("ignored")
	case roster == "bad" || !readVersion(roster).Supersedes(s.e.own):
		s.show(s.e.Rejected(s.now))
	default:
		s.show(s.e.Changed(s.now, readVersion(roster), 0))
	}
}

func members(keys []curve.Key) (letters string) {
	for _, key := range keys {
		letters += string(key[:1])
	}
	return letters
}

func (s *script) print(format string, args ...any) {
	fmt.Fprintf(&s.out, "%.2f %s\n", s.now.Sub(0).Seconds(), fmt.Sprintf(format, args...))
}

func (s *script) show(fx Effects) {
	for i, ids := range [][]zre.ID{fx.Conflict, fx.Tell, fx.Ask, fx.Give} {
		for _, id := range ids {
			s.print("%s %s", []string{"conflict with", "tell", "ask", "give"}[i], enginetest.Name(id))
		}
	}
	if fx.Unchecked {
		s.print("unchecked")
	}
	if fx.Settled {
		s.print("settled")
	}
}

func TestVersionFrames(t *testing.T) {
	v := readVersion("7z")
	if got, ok := ParseVersion(append(v.Frame(), "later fields"...)); !ok || got != v {
		t.Errorf("the version is %v, %v", got, ok)
	}
	if got, ok := ParseVersion(v.Frame()); !ok || got != v {
		t.Errorf("the version of an exact frame is %v, %v", got, ok)
	}
	if _, ok := ParseVersion(v.Frame()[1:]); ok {
		t.Error("a short frame is a version")
	}
}

func TestDeadlines(t *testing.T) {
	at := func(millis time.Duration) mono.Time { return mono.Time(millis * time.Millisecond) }
	wantNext := func(e *Engine, want mono.Time) {
		t.Helper()
		if got := e.Next(); got != want {
			t.Errorf("the deadline is %v, want %v", got, want)
		}
	}
	// An early tick does not shorten the wait for the first peer, and a late one does not extend it
	// beyond ten seconds.
	e := New(0, readVersion("1a"), 0)
	e.Tick(at(100), peerwait.Possible)
	wantNext(e, at(2000))
	e.Tick(at(9800), peerwait.Possible)
	wantNext(e, at(10_000))

	// A peer gets one more second for every 64 KiB of the roster.
	for size, want := range map[int]mono.Time{128 << 10: at(2250), 1 << 20: at(10_000)} {
		e = New(0, readVersion("1a"), size)
		for i := range byte(2) {
			e.Entered(0, zre.ID{i}, curve.Key{i})
			e.Have(0, zre.ID{i}, readVersion("2a"), false)
		}
		wantNext(e, want)
	}
}

func TestTimesAreCountedFromTheStartAndFromEachRequest(t *testing.T) {
	const start = mono.Time(time.Hour)
	e := New(start, readVersion("1a"), 0)
	e.Entered(start, zre.ID{1}, curve.Key{1})
	if got := e.Next().Sub(start); got != 10*time.Second {
		t.Errorf("the version of a peer is awaited for %v", got)
	}
	e.Entered(start, zre.ID{2}, curve.Key{2})
	e.Have(start, zre.ID{1}, readVersion("2a"), false)
	e.Have(start, zre.ID{2}, readVersion("2a"), false)
	if got := e.Next().Sub(start); got != 250*time.Millisecond {
		t.Errorf("the second peer is asked after %v", got)
	}
}
