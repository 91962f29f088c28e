package zrelog

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// all is the prefix of every RECORD.
const all = signature + "\x02"

func TestNodeEventsReachTheCollector(t *testing.T) {
	cfg := mesh(t)
	node := start(t, cfg, "node")
	r := attach(t, node, Options{})
	r.Log(Warning, "before anybody collects", map[string]any{"n": 1})
	s := listen(t, all)
	collector := start(t, collects(cfg, s.endpoint()), "collector")

	line := s.record(t)
	if line.Text != "before anybody collects" || line.Seq != 1 || !line.Replayed || line.Level != Warning ||
		line.Node != node.ID() || line.Name != "node" || line.Attrs["n"] != int64(1) || time.Since(line.When()).Abs() > time.Minute {
		t.Errorf("the first record is %+v", line)
	}
	// The node dials while it writes this record, which may or may not be replayed.
	enter := s.until(t, "ENTER", func(r *Record) bool { return r.Event == Enter })
	if enter.Peer != collector.ID() || enter.Text != "collector" || enter.Level != Info || enter.Attrs[AttrEndpoint] != collector.Endpoints()[0] ||
		enter.Attrs[AttrHeaders].(map[string]any)[Header] != s.endpoint() || enter.Run != line.Run {
		t.Errorf("ENTER is %+v", enter)
	}

	peer := start(t, cfg, "peer")
	entered(t, node, peer)
	for _, err := range []error{peer.Join("CHAT"), node.Join("OWN"), node.Leave("OWN")} {
		if err != nil {
			t.Fatal(err)
		}
	}
	if err := peer.Close(context.Background()); err != nil {
		t.Fatal(err)
	}
	var got []string
	exit := s.until(t, "EXIT", func(r *Record) bool {
		if r.Replayed {
			t.Errorf("replayed: %+v", r)
		}
		got = append(got, fmt.Sprintf("%s %s %s %v", r.Event, r.Group, r.Text, r.Peer == peer.ID()))
		return r.Event == Exit
	})
	for _, want := range []string{
		"ENTER  peer true", "JOIN CHAT peer true", "JOIN OWN node false", "LEAVE OWN node false", "EXIT  peer true",
	} {
		if !slices.Contains(got, want) {
			t.Errorf("%q was not reported, but %q", want, got)
		}
	}
	if exit.Peer != peer.ID() || exit.Attrs[AttrReason] != zyre.ReasonGoodbye || exit.Level != Info {
		t.Errorf("EXIT is %+v", exit)
	}
}

func TestMessagesAreReportedOnRequestOnly(t *testing.T) {
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{})
	collector := start(t, collects(cfg, s.endpoint()), "collector")
	entered(t, node, collector)
	entered(t, collector, node)
	whisper := func() {
		t.Helper()
		for _, n := range []struct{ from, to *zyre.Node }{{node, collector}, {collector, node}} {
			if err := n.from.Whisper(t.Context(), n.to.ID(), []byte("four"), []byte("five5")); err != nil {
				t.Fatal(err)
			}
		}
		for ev, err := range node.Events(t.Context()) {
			if err != nil {
				t.Fatal(err)
			}
			if ev.Kind == zyre.Whisper {
				break
			}
		}
	}
	isMessage := func(r *Record) bool { return r.Event == Send || r.Event == Recv }
	for range 2 {
		whisper()
		r.Log(Info, "unheard", nil)
		s.until(t, "line without messages before it", func(r *Record) bool {
			if isMessage(r) {
				t.Errorf("unexpected record %+v", r)
			}
			return r.Text == "unheard"
		})
		r.SetMessages(true)
		whisper()
		sent, received := s.until(t, "SEND", isMessage), s.until(t, "RECV", isMessage)
		want := map[string]any{AttrFrames: int64(2), AttrBytes: int64(9)}
		if sent.Event != Send || received.Event != Recv || sent.Peer != collector.ID() || received.Peer != collector.ID() ||
			sent.Text != "WHISPER" || !reflect.DeepEqual(sent.Attrs, want) || !reflect.DeepEqual(received.Attrs, want) {
			t.Errorf("%+v\n%+v", sent, received)
		}
		r.SetMessages(false)
	}
}

func TestReportingIsSwitchedOffAndOn(t *testing.T) {
	cfg := mesh(t)
	cfg.Groups = []string{"G"}
	node, s := start(t, cfg, "node"), listen(t, all)
	collector := start(t, collects(cfg, s.endpoint()), "collector")
	entered(t, node, collector)
	check.Eventually(t, "JOIN", func() bool { return len(node.PeersByGroup("G")) == 1 })
	r := attach(t, node, Options{Off: true})
	r.Log(Error, "unheard", nil)
	if st := r.Stats(); st != (Stats{}) || r.On() {
		t.Errorf("while off: %+v", st)
	}
	seen := uint64(0)
	for i := range 3 {
		r.Switch(true)
		r.Switch(true)
		line := fmt.Sprint("line ", i)
		r.Log(Info, line, nil)
		var got []string
		s.until(t, line, func(r *Record) bool {
			if r.Seq > seen {
				got, seen = append(got, fmt.Sprintf("%s %s %s", r.Event, r.Group, r.Text)), r.Seq
			}
			return r.Text == line
		})
		if want := []string{"JOIN G node", "ENTER  collector", "JOIN G collector", "TEXT  " + line}; !slices.Equal(got, want) {
			t.Errorf("reported %q, want %q", got, want)
		}
		r.Switch(false)
		_ = wait(t, s.closed, "end of the connection")
		r.Log(Error, "unheard", nil)
		if r.On() || r.Stats().Collectors != 0 {
			t.Errorf("while off: %+v", r.Stats())
		}
	}
}

// The collector gets the last line of a program that ends right after it.
func TestCloseDeliversTheLastLines(t *testing.T) {
	cfg := mesh(t)
	s := listen(t, all)
	start(t, collects(cfg, s.endpoint()), "collector")
	for i := range 3 {
		node := start(t, cfg, "short")
		r := Attach(node, Options{})
		text := fmt.Sprint("cannot open the valve ", i)
		r.Log(Error, text, nil)
		r.Close()
		if err := node.Close(t.Context()); err != nil {
			t.Fatal(err)
		}
		s.text(t, text)
	}
}

func TestWhenCloseWaitsForTheLastLines(t *testing.T) {
	known := &recordSender{}
	for _, c := range []struct {
		name      string
		line      uint64
		senders   []*recordSender
		searching bool
		want      bool
	}{
		{"nothing was said", 0, []*recordSender{known}, true, false},
		{"a collector may be found", 3, nil, true, true},
		{"nobody collects", 3, nil, false, false},
		{"a collector is being connected", 3, []*recordSender{known}, false, true},
		{"it was sent", 3, []*recordSender{known, {sentUpTo: 3}}, true, false},
	} {
		r := &Reporter{on: true, lastLine: c.line, senders: c.senders}
		if got := r.isLastLinePending(c.searching); got != c.want {
			t.Errorf("%s: waits %t", c.name, got)
		}
	}
}
