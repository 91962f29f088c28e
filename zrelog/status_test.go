package zrelog

import (
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zyre"
)

func TestStatusOfANode(t *testing.T) {
	peers := []zyre.Peer{{RTT: 3 * time.Millisecond, Queued: 2}, {}, {RTT: time.Millisecond}, {RTT: 9 * time.Millisecond, Queued: 5}}
	got := statusOf(peers, zyre.Stats{Peers: 4, Sent: 10, Received: 20, Events: 3}, 7)
	want := map[string]any{
		AttrPeers: int64(4), AttrSent: int64(10), AttrReceived: int64(20), AttrWaiting: int64(3), AttrQueued: int64(7), AttrDropped: int64(7),
		AttrRTT: int64(3000), AttrRTTMax: int64(9000),
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%v, want %v", got, want)
	}
	got = statusOf(nil, zyre.Stats{}, 0)
	for _, absent := range []string{AttrRTT, AttrRTTMax, AttrQueued, AttrDropped} {
		if v, ok := got[absent]; ok {
			t.Errorf("%s is %v where there is none", absent, v)
		}
	}
}

func TestStatusIsReportedPeriodically(t *testing.T) {
	cfg := mesh(t)
	node := start(t, cfg, "node")
	attach(t, node, Options{Status: 20 * time.Millisecond})
	s := listen(t, all)
	start(t, collects(cfg, s.endpoint()), "collector")
	isStatus := func(r *Record) bool { return r.Event == Status }
	first := s.until(t, "STATUS", isStatus)
	second := s.until(t, "another STATUS", isStatus)
	if first.Node != node.ID() || first.Attrs[AttrPeers] != int64(1) || second.Seq <= first.Seq {
		t.Errorf("%+v, then %+v", first, second)
	}
}
