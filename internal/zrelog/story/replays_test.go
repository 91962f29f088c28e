package story

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

// reportOf returns a record of one node about another, which is numbered seq.
func reportOf(seq uint64, event zrelog.Event) *zrelog.Record {
	return &zrelog.Record{Node: zre.ID{1}, Peer: zre.ID{2}, Run: 1, Seq: seq, Event: event, Received: begin}
}

func TestReplaysKnowALinkOnlyWhileItWasReported(t *testing.T) {
	const missing = zrelog.Gap
	for name, tt := range map[string]struct {
		duplicates, stored []zrelog.Event
		want               string // whether the link is known just before each record, and two more
	}{
		"lasting":       {[]zrelog.Event{zrelog.Enter}, []zrelog.Event{zrelog.Text}, "-11-"},
		"ended before":  {[]zrelog.Event{zrelog.Enter, zrelog.Exit}, nil, "----"},
		"ended later":   {[]zrelog.Event{zrelog.Enter}, []zrelog.Event{zrelog.Exit, zrelog.Enter}, "-1---"},
		"silent":        {[]zrelog.Event{zrelog.Enter, zrelog.Silent}, nil, "-1--"},
		"recovered":     {[]zrelog.Event{zrelog.Enter, zrelog.Silent, zrelog.Heard}, nil, "---1-"},
		"gap before":    {[]zrelog.Event{zrelog.Enter, missing, zrelog.Text}, nil, "-----"},
		"gap later":     {[]zrelog.Event{zrelog.Enter}, []zrelog.Event{missing, zrelog.Text}, "-1---"},
		"entered later": {[]zrelog.Event{zrelog.Text, zrelog.Enter}, nil, "--1-"},
	} {
		var p Replays
		for i, event := range append(tt.duplicates, tt.stored...) {
			switch r := reportOf(uint64(i+1), event); {
			case event == missing:
			case i < len(tt.duplicates):
				p.AddDuplicate(r)
			default:
				p.AddStored([]zrelog.Record{*r})
			}
		}
		p.AddDuplicate(reportOf(1, tt.duplicates[0])) // The node has reconnected.
		got := ""
		for i := range len(tt.want) {
			c, _ := ChangeOf(reportOf(uint64(i+1), zrelog.Status))
			links, _ := p.before(&c)
			got += []string{"-", "1"}[len(links)]
		}
		check.Equal(t, name, got, tt.want)
	}
}

func TestAStatusRecallsDuplicatesThatArrivedLate(t *testing.T) {
	var p Replays
	s := New()
	s.UseReplays(&p)
	links := func(seq uint64) string {
		status := reportOf(seq, zrelog.Status)
		status.Peer = zre.ID{}
		status.Attrs = map[string]any{zrelog.AttrPeers: int64(1)}
		p.AddStored([]zrelog.Record{*status})
		c, _ := ChangeOf(status)
		s.Add(&c)
		s.Settle(begin)
		return s.Views([]zre.ID{{1}, {2}})[0]
	}
	check.Equal(t, "the links", links(2), "--")
	p.AddDuplicate(reportOf(1, zrelog.Enter))
	p.AddDuplicate(reportOf(2, zrelog.Status))
	check.Equal(t, "the links after the replay", links(3), "-1")
}

func TestALinkThatHasLeftTheBufferIsUnknown(t *testing.T) {
	var p Replays
	s := New()
	s.UseReplays(&p)
	for _, id := range []zre.ID{{1}, {2}} {
		line := zrelog.Record{Node: id, Run: 1, Seq: 9000, Received: begin}
		p.AddDuplicate(&line)
		line.Seq++
		c, _ := ChangeOf(&line)
		s.Add(&c)
	}
	s.Settle(begin + int64(nextReport))
	check.Equal(t, "the links", s.Views([]zre.ID{{1}, {2}}), []string{"--", "--"})
	check.Equal(t, "the verdict", s.Verdict(false).State, Connected)
}

func TestReplaysAreLimited(t *testing.T) {
	var p Replays
	for i := range maxFacts + 1 {
		r := reportOf(uint64(i+1), zrelog.Enter)
		r.Peer = zre.ID{2, byte(i), byte(i >> 8), byte(i >> 16)}
		p.AddDuplicate(r)
	}
	p.AddDuplicate(&zrelog.Record{Node: zre.ID{3}, Seq: 1})
	check.Equal(t, "the runs and facts", len(p.runs)+len(p.runs[runID{zre.ID{1}, 1}].facts), maxFacts)
}
