package zrelog

import (
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zyre"
)

// Events of a node become records with the right level. Whispers and known Enter events
// do not.
func TestEventsBecomeRecords(t *testing.T) {
	r, records := tapped(t, Options{Level: Debug})
	for _, ev := range []zyre.Event{
		{Kind: zyre.Enter, Name: "bob", Endpoint: "tcp://10.0.0.2:1", Headers: map[string]string{"H": "v"}},
		{Kind: zyre.Join, Name: "bob", Group: "G"},
		{Kind: zyre.Whisper, Name: "bob"},
		{Kind: zyre.Leader, Name: "bob", Group: "G"},
		{Kind: zyre.Evasive, Name: "bob"},
		{Kind: zyre.Silent, Name: "bob"},
		{Kind: zyre.Leave, Name: "bob", Group: "G"},
		{Kind: zyre.Exit, Name: "bob", Reason: zyre.ReasonExpired, Lost: 3},
		{Kind: zyre.Enter, Name: "bob"},
		{Kind: zyre.Exit, Name: "bob", Reason: zyre.ReasonGoodbye},
	} {
		ev.Peer = nodeB
		r.event(&ev)
	}
	var got []string
	for _, rec := range *records {
		if rec.Peer != nodeB || rec.Node != r.id || rec.Time == 0 {
			t.Errorf("%+v", rec)
		}
		got = append(got, fmt.Sprintf("%s %s %s %s %v", rec.Level, rec.Event, rec.Text, rec.Group, rec.Attrs))
	}
	want := []string{
		"INFO ENTER bob  map[endpoint:tcp://10.0.0.2:1 headers:map[H:v]]", "INFO JOIN bob G map[]", "INFO LEADER bob G map[]",
		"WARNING EVASIVE bob  map[]", "WARNING SILENT bob  map[]", "INFO LEAVE bob G map[]",
		"WARNING EXIT bob  map[lost:3 reason:expired]", "INFO ENTER bob  map[endpoint:]", "INFO EXIT bob  map[reason:goodbye]",
	}
	if !slices.Equal(got, want) {
		t.Errorf("reported\n%q, want\n%q", got, want)
	}
}

// A peer that was quiet and answers again is reported once.
func TestRecoveryIsReported(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	node, s := start(t, cfg, "node"), listen(t, all)
	r := attach(t, node, Options{})
	peer := start(t, collects(cfg, s.endpoint()), "collector")
	entered(t, node, peer)
	for _, kind := range []zyre.EventKind{zyre.Evasive, zyre.Silent} {
		r.event(&zyre.Event{Kind: kind, Peer: peer.ID(), Name: "collector"})
	}
	s.until(t, "SILENT", func(r *Record) bool { return r.Event == Silent })
	heard := s.until(t, "HEARD", func(r *Record) bool { return r.Event == Heard })
	if heard.Peer != peer.ID() || heard.Text != "collector" || heard.Level != Info {
		t.Errorf("%+v", heard)
	}
	check.Eventually(t, "nothing watches anymore", func() bool {
		r.mu.Lock()
		defer r.mu.Unlock()
		return r.quiet == nil
	})
}

// A node that is alone in an election leads, and reports it.
func TestALeaderIsReported(t *testing.T) {
	t.Parallel()
	cfg := mesh(t)
	cfg.Contest = []string{"G"}
	node, s := start(t, cfg, "node"), listen(t, all)
	attach(t, node, Options{})
	start(t, collects(cfg, s.endpoint()), "collector")
	lead := s.until(t, "LEADER", func(r *Record) bool { return r.Event == Leader })
	if leader, ok := node.Leader("G"); !ok || lead.Group != "G" || lead.Peer != leader {
		t.Errorf("LEADER is %+v, the leader %s", lead, leader)
	}
}

func TestNamesOfLevelsAndEvents(t *testing.T) {
	for l, want := range map[Level]string{Error: "ERROR", Warning: "WARNING", Info: "INFO", Debug: "DEBUG", 0: "0", 200: "200"} {
		text, _ := l.MarshalText()
		var back Level
		if err := back.UnmarshalText(text); string(text) != want || err != nil || back != l {
			t.Errorf("level %d is %s, and that is %d, %v", l, text, back, err)
		}
	}
	for e := range Event(14) {
		text, _ := e.MarshalText()
		var back Event
		if err := back.UnmarshalText(text); err != nil || back != e || (e <= Heard) == (string(text) == fmt.Sprint(int(e))) {
			t.Errorf("event %d is %s, and that is %d, %v", e, text, back, err)
		}
	}
	for _, bad := range []string{"", "loud", "256", "-1"} {
		_, err1 := ParseLevel(bad)
		if _, err2 := ParseEvent(bad); err1 == nil || err2 == nil {
			t.Errorf("%q is a level or an event", bad)
		}
	}
	if l, err := ParseLevel("Warn"); l != Warning || err != nil {
		t.Errorf("Warn is %s, %v", l, err)
	}
	if got := (&Record{Time: 1}).When(); !reflect.DeepEqual(got.UnixNano(), int64(1)) || !(&Record{}).When().IsZero() {
		t.Errorf("1 ns is %s", got)
	}
}
