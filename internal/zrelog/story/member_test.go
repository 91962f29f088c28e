package story

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestANodeHasTheMemberThatTheCollectorRecorded(t *testing.T) {
	s := New()
	now := int64(time.Hour)
	add := func(r zrelog.Record) map[zre.ID]string {
		now += int64(time.Second)
		r.Received = now
		c, _ := ChangeOf(&r)
		s.Add(&c)
		s.Settle(now + int64(time.Second))
		members := map[zre.ID]string{}
		for _, n := range s.Nodes() {
			members[n.ID] = n.Member
		}
		return members
	}
	reporter := zre.ID{1}
	quiet := zre.ID{2}
	got := add(zrelog.Record{
		Node: reporter, Name: "kitchen", Run: 1, Event: zrelog.Enter, Peer: quiet, Text: "cellar",
		Attrs: map[string]any{zrelog.AttrMember: "gw", zrelog.AttrPeerMember: "s1"},
	})
	if got[reporter] != "gw" || got[quiet] != "s1" {
		t.Errorf("the members are %v", got)
	}
	if got = add(zrelog.Record{Node: reporter, Name: "kitchen", Run: 2, Event: zrelog.Status}); got[reporter] != "" {
		t.Errorf("a run without a proved name has the member %q", got[reporter])
	}
}
