package page

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/zyremesh/go-zyre/zrelog"
)

func TestMetricsOfTheMesh(t *testing.T) {
	s := three(t)
	s.add(5*time.Second, 1, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{
		zrelog.AttrPeers: int64(2), zrelog.AttrSent: int64(77), zrelog.AttrRTT: int64(1500), zrelog.AttrRTTMax: int64(4000),
	}})
	s.add(5*time.Minute, 4, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{zrelog.AttrPeers: int64(3)}})
	code, _, body := s.get("/metrics")
	if code != 200 {
		t.Fatalf("%d: %s", code, body)
	}
	one := `{name="node-1",node="` + id(1).String() + `"} `
	for _, want := range []string{
		`zyre_mesh_nodes{state="ready"} 3`, `zyre_mesh_nodes{state="silent"} 0`, `zyre_mesh_group_members{group="CHAT"} 3`, `zyre_mesh_doubts 1`,
		`zyre_log_records_total{event="EXIT"} 3`, `zyre_mesh_store_up 1`,
		"zyre_mesh_node_peers" + one + "2", "zyre_mesh_node_sent_messages_total" + one + "77", "zyre_mesh_node_rtt_median_seconds" + one + "0.0015",
		"zyre_mesh_node_queued_messages" + one + "0",
	} {
		if !strings.Contains(body, want+"\n") {
			t.Errorf("%q is missing in\n%s", want, body)
		}
	}
	if strings.Contains(body, `name="node-4"`) {
		t.Error("a node that has gone has figures still")
	}
	if err := s.store.Close(); err != nil {
		t.Fatal(err)
	}
	if code, _, body := s.get("/metrics"); code != 200 || !strings.Contains(body, "zyre_mesh_store_up 0\n") {
		t.Errorf("with a store that does not answer: %d %s", code, body)
	}
}

func TestGroupLabelsAreValidAndEscaped(t *testing.T) {
	s := three(t)
	for i, group := range []string{"caf\xe9", "caf\xe8", "\"a\"\n\x1b[2J"} {
		s.add(5*time.Second, byte(i+1), zrelog.Record{Event: zrelog.Join, Group: group})
	}
	code, _, body := s.get("/metrics")
	for _, want := range []string{"{group=\"caf\ufffd\"} 2\n", `{group="\"a\"\\n\\x1b[2J"} 1` + "\n"} {
		if code != 200 || !strings.Contains(body, want) {
			t.Errorf("%q is missing in the response with status %d:\n%s", want, code, body)
		}
	}
}

func TestTheGroupsOfOneNodeDoNotDisplaceSharedOnes(t *testing.T) {
	var own []string
	for i := range 2 * maxGroupSeries {
		own = append(own, fmt.Sprint("A", i))
	}
	view := &meshView{Nodes: []member{{State: ready, Groups: append(own, "CHAT")}, {State: ready, Groups: []string{"CHAT"}}}}
	members := map[string]float64{}
	mesh(view, func(d *prometheus.Desc, v float64, labels ...string) {
		if d == descMembers {
			members[labels[0]] = v
		}
	})
	if len(members) != maxGroupSeries || members["CHAT"] != 2 {
		t.Errorf("%d groups have series, and CHAT has %v members; want %d and 2", len(members), members["CHAT"], maxGroupSeries)
	}
}

func TestAStoreThatAcceptsNoRecordsIsDown(t *testing.T) {
	for since, want := range map[time.Time]string{{}: "1", now.Add(-time.Second): "1", now.Add(-staleAfter): "0"} {
		_, _, body := serve(t, Options{Waiting: func() time.Time { return since }}).get("/metrics")
		if !strings.Contains(body, "\nzyre_mesh_store_up "+want+"\n") || !strings.Contains(body, "zyre_mesh_nodes") {
			t.Errorf("waiting since %v: want %s in\n%s", since, want, body)
		}
	}
}
