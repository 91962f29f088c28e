package page

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zrelog"
)

func TestRecordsAreDatedByTheCollectorsClock(t *testing.T) {
	for name, c := range map[string]struct{ created, received, want []int64 }{ // in seconds
		"held back":       {[]int64{100, 110, 120, 130}, []int64{500, 525, 525, 530}, []int64{500, 510, 520, 530}},
		"clock set back":  {[]int64{100, 50, 60, 70}, []int64{500, 510, 520, 530}, []int64{500, 500, 520, 530}},
		"set back by far": {[]int64{9100, 110}, []int64{500, 510}, []int64{500, 510}},
		"clock set ahead": {[]int64{100, 170, 180}, []int64{500, 510, 520}, []int64{500, 510, 520}},
	} {
		k := clocks{}
		var got []int64
		for i := range c.created {
			r := zrelog.Record{Node: id(1), Run: 1, Event: zrelog.Status, Time: c.created[i] * 1e9, Received: c.received[i] * 1e9}
			a := arrival{id: idOf(&r), change: story.Change{At: r.Received}}
			k.convert([]*arrival{&a})
			got = append(got, a.change.At/1e9)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestALateLineIsNoSignOfLife(t *testing.T) {
	s := serve(t, Options{})
	s.meet(2*time.Minute, 1, 2)
	s.add(time.Minute, 1, zrelog.Record{Event: zrelog.Exit, Peer: id(2), Attrs: map[string]any{zrelog.AttrReason: "expired"}})
	s.addRecord(zrelog.Record{Time: now.Add(-100 * time.Second).UnixNano(), Received: now.Add(-time.Second).UnixNano(), Node: id(2), Run: 1, Seq: 2, Text: "late"})
	v := ask[meshView](s, "/api/v1/mesh")
	check.Equal(t, "its state", find(t, &v, 2).Is, story.Missing)
}

func TestALateReportChangesThePast(t *testing.T) {
	s := serve(t, Options{})
	s.meet(2*time.Minute, 1, 2)
	s.add(50*time.Second, 2, zrelog.Record{Event: zrelog.Join, Group: "pumps"})
	past := "/api/v1/mesh?at=" + formatMilli(now.Add(-30*time.Second))
	ask[meshView](s, past)
	s.addRecord(zrelog.Record{Time: now.Add(-time.Minute).UnixNano(), Received: now.UnixNano(), Node: id(1), Run: 1, Seq: 2, Event: zrelog.Join, Group: "valves"})
	if v := ask[meshView](s, past); !slices.Equal(find(t, &v, 1).Groups, []string{"valves"}) {
		t.Errorf("%+v", v)
	}
}
