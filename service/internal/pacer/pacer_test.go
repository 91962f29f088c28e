package pacer

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

var bob = zre.ID{1}

// script drives a Pacer with one peer. In messages, ⏎ is a line feed, and a final "*100" is
// 100 bytes.
type script struct {
	pacer     *Pacer
	now       mono.Time
	transfers []*Transfer
	out       strings.Builder
}

func TestScripts(t *testing.T) {
	enginetest.Run(t, "testdata/*.txt", func(*testing.T) func(string) string {
		s := &script{pacer: New(1, 100_000)}
		s.pacer.Entered(bob, "")
		return s.do
	})
}

func (s *script) do(line string) string {
	s.out.Reset()
	verb, rest, _ := strings.Cut(line, " ")
	text, times, _ := strings.Cut(strings.ReplaceAll(rest, "⏎", "\n"), "*")
	n, _ := strconv.Atoi(times)
	message := []byte(text + strings.Repeat("x", n))
	switch verb {
	case "enters":
		s.pacer.Entered(bob, "")
	case "wait":
		d, _ := time.ParseDuration(rest)
		s.now = s.now.Add(d)
	case "send":
		s.transfers = append(s.transfers, s.pacer.Send(bob, [][]byte{s.pacer.Announce(bob, message)}))
	case "receive":
		s.show("engine", s.pacer.Receive(s.now, bob, message))
	case "held":
		fmt.Fprintln(&s.out, s.pacer.held.Total())
	default:
		return "unknown command\n"
	}
	for _, t := range s.transfers {
		for whispers, _ := s.pacer.Next(s.now, t); whispers != nil; whispers, _ = s.pacer.Next(s.now, t) {
			s.show("peer", whispers...)
		}
	}
	for _, m := range s.pacer.Effects().Replies {
		s.show("peer", m.Data)
	}
	return s.out.String()
}

func (s *script) show(to string, messages ...[]byte) {
	for _, m := range messages {
		text := strings.TrimRight(string(m), "x")
		if len(text) < len(m) {
			text += "*" + strconv.Itoa(len(m)-len(text))
		}
		if m != nil {
			fmt.Fprintf(&s.out, "to %s: %s\n", to, strings.ReplaceAll(text, "\n", "⏎"))
		}
	}
}

func TestUnfinishedMessagesAreBounded(t *testing.T) {
	const total = 16 << 20
	e := New(1, total)
	// begin reports whether a request is accepted whose first piece has size bytes.
	begin := func(now mono.Time, from byte, number, size int) bool {
		head := append(control("SOME", 1, int64(number), 0, total), "ZSV1 CALL c1 store\n\n"...)
		e.Receive(now, zre.ID{from}, append(head, make([]byte, size)...))
		accepted := e.peers[zre.ID{from}].partials[int64(number)] != nil
		if replies := e.Effects().Replies; !accepted && !bytes.HasPrefix(replies[1].Data, []byte("ZSV1 BUSY c1")) {
			t.Errorf("the refusal is %q", replies[1].Data)
		}
		return accepted
	}
	accepted := []int{4, 4, 4, 3, 1} // The fourth must leave room for the fifth.
	for from := range byte(5) {
		e.Entered(zre.ID{from}, fairshare.Owner(rune(from)))
		for number := range 5 {
			if got, want := begin(0, from, number, total/growth), number < accepted[from]; got != want {
				t.Errorf("request %d of peer %d: accepted is %v", number, from, got)
			}
		}
	}
	later := mono.Time(2 * staleTimeout)
	for number := range maxPartials + 1 {
		if got := begin(later, 4, number, 0); got != (number < maxPartials) {
			t.Errorf("request %d beside stale ones: accepted is %v", number, got)
		}
	}
	for from := range byte(5) {
		e.Exited(zre.ID{from})
	}
	if e.held.Total() != 0 {
		t.Errorf("%d bytes are held without peers", e.held.Total())
	}
}

func FuzzReceive(f *testing.F) {
	f.Add("SOME 1 1 0 4⏎⏎ab|SOME 2 1 2 4⏎⏎cd|SEEN 1 999999999999999⏎⏎|SEEN 3 0⏎⏎|DROP 1⏎⏎|BUSY c1⏎⏎")
	f.Fuzz(func(t *testing.T, messages string) {
		s := &script{pacer: New(1, 100)}
		s.do("enters")
		s.do("send ZSV1 CALL c1 store⏎⏎*30000")
		for m := range strings.SplitSeq(strings.ReplaceAll(messages, "*", ""), "|") {
			s.do("wait 10ms")
			s.do("receive ZSV1 " + m)
			w := s.pacer.peers[bob].window
			if w.size < minWindow || w.size > maxWindow || w.inFlight < 0 || s.pacer.held.Total() > int64(growth*len(messages)) {
				t.Fatalf("after %q, %d bytes are held, and the window is %+v", m, s.pacer.held.Total(), w)
			}
		}
	})
}
