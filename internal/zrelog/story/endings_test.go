package story

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestARecordAfterAGoodbye(t *testing.T) {
	gateway, job := zre.ID{1}, zre.ID{2}
	for name, c := range map[string]struct {
		created, received time.Duration // after the goodbye
		run               int64
		isRunning         bool
	}{
		"late":                       {-time.Millisecond, 5 * time.Second, 1, false},
		"after the node is retired":  {-time.Millisecond, time.Hour, 1, false},
		"from a clock that is ahead": {time.Hour, 5 * time.Second, 1, false},
		"without a run":              {-time.Millisecond, 5 * time.Second, 0, false},
		"from a new run":             {5 * time.Second, 5 * time.Second, 2, true},
		"created much later":         {2 * time.Minute, 2 * time.Minute, 1, true},
	} {
		t.Run(name, func(t *testing.T) {
			const end = int64(1000 * time.Hour)
			s := New()
			for _, r := range []zrelog.Record{
				{Time: end - 2e9, Node: gateway, Peer: job, Event: zrelog.Enter, Text: "job"},
				{Time: end - 1e9, Node: job, Run: 1, Peer: gateway, Event: zrelog.Enter, Text: "gateway"},
				{Time: end, Node: gateway, Peer: job, Event: zrelog.Exit, Attrs: map[string]any{zrelog.AttrReason: "goodbye"}},
				{Time: end + int64(c.created), Received: end + int64(c.received), Node: job, Run: c.run, Name: "job", Text: "done"},
			} {
				change, _ := ChangeOf(&r)
				s.Settle(change.At)
				s.Add(&change)
			}
			line := s.Rows()[len(s.Rows())-1]
			check.Equal(t, "the last row", line.Who()+line.What(), "job: done")
			s.Settle(end + int64(c.received+time.Second))
			check.Equal(t, "the job is listed", len(s.Nodes()) == 2, c.isRunning)
		})
	}
}

func TestOneReportOfAGoodbyeSilencesNobody(t *testing.T) {
	s := New()
	ids := []zre.ID{{1}, {2}, {3}, {4}}
	for _, id := range ids {
		for _, peer := range ids {
			if peer != id {
				s.Add(&Change{At: int64(time.Hour), Node: id, Run: 1, Peer: peer, Event: zrelog.Enter, Text: peer.String()})
			}
		}
	}
	for _, id := range ids[1:] {
		s.Add(&Change{At: int64(2 * time.Hour), Node: ids[0], Run: 1, Peer: id, Event: zrelog.Exit, Reason: "goodbye"})
	}
	later := int64(2*time.Hour + zrelog.DefaultStatus)
	for _, id := range ids {
		s.Add(&Change{At: later, Node: id, Run: 1, Event: zrelog.Status})
	}
	s.Settle(later)
	for i := range ids {
		check.Equal(t, "a node's state", s.Nodes()[i].State, Connected)
	}
}
