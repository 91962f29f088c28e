package page

import (
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/logpause"
	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zrelog"
)

// meet makes two nodes report each other.
func (s *site) meet(ago time.Duration, a, b byte) {
	s.add(ago, a, zrelog.Record{Event: zrelog.Enter, Peer: id(b)})
	s.add(ago, b, zrelog.Record{Event: zrelog.Enter, Peer: id(a)})
}

// addRecord stores a record as it is, and notifies the page.
func (s *site) addRecord(r zrelog.Record) {
	s.t.Helper()
	if err := s.store.Append(s.t.Context(), []zrelog.Record{r}); err != nil {
		s.t.Fatal(err)
	}
	s.page.Stored([]zrelog.Record{r})
}

// restart adds a time in which the collector was down.
func (s *site) restart(from, to time.Duration) {
	p := logpause.Pause{From: now.Add(-from).UnixNano(), To: now.Add(-to).UnixNano(), Started: true}
	s.addRecord(zrelog.Record{Time: p.To, Received: p.To, Name: "collector", Level: zrelog.Info, Event: zrelog.Status, Text: p.Text(), Attrs: p.Attrs()})
}

func milliAgo(d time.Duration) int64 { return now.Add(-d).UnixMilli() }

func TestRecentlyStartedNodes(t *testing.T) {
	s := serve(t, Options{})
	s.page.SetCollector(id(1))
	s.meet(8*time.Second, 1, 2)
	v := ask[meshView](s, "/api/v1/mesh")
	if n := find(t, &v, 2); n.Known != milliAgo(8*time.Second) || n.Collector || v.Observed != 8000 {
		t.Errorf("observed for %d ms: %+v", v.Observed, n)
	}
	if !find(t, &v, 1).Collector || v.Self != id(1).String() {
		t.Errorf("the collector is not marked: %+v", v)
	}
}

func TestAPauseIsUnknown(t *testing.T) {
	for _, open := range []bool{false, true} {
		s := serve(t, Options{})
		s.meet(30*time.Minute, 1, 2)
		if open {
			ask[meshView](s, "/api/v1/mesh")
		}
		s.restart(20*time.Minute, 5*time.Minute)
		s.meet(5*time.Minute, 1, 2)
		gap := stretch{milliAgo(20 * time.Minute), milliAgo(5 * time.Minute), story.Unknown}
		v := ask[meshView](s, "/api/v1/mesh")
		if n := find(t, &v, 2); n.Is != story.Connected || !slices.Equal(n.Past, []stretch{gap}) || v.Observed != 15*60_000 {
			t.Errorf("open %v: observed for %d ms: %+v", open, v.Observed, n)
		}
		health := ask[struct{ Mesh []stretch }](s, "/api/v1/health?from="+formatMilli(now.Add(-time.Hour))+"&to="+formatMilli(now))
		want := []stretch{{milliAgo(30 * time.Minute), gap.From, story.Connected}, gap, {gap.To, 0, story.Connected}}
		if k := len(health.Mesh); k < 3 || !slices.Equal(health.Mesh[k-3:], want) {
			t.Errorf("open %v: health %+v, want %+v", open, health.Mesh, want)
		}
		v = ask[meshView](s, "/api/v1/mesh?at="+formatMilli(now.Add(-10*time.Minute)))
		if v.Verdict.State != story.Unknown || find(t, &v, 2).Is != story.Unknown {
			t.Errorf("open %v: in the pause: %+v", open, v)
		}
	}
}

func TestNodesOfAnEarlierWeekDoNotReturn(t *testing.T) {
	const day = 24 * time.Hour
	s := serve(t, Options{})
	s.meet(9*day, 1, 2)
	s.restart(9*day, 3*day)
	s.meet(3*day, 3, 4)
	v := ask[meshView](s, "/api/v1/mesh")
	if len(v.Nodes) != 2 || find(t, &v, 3).Known != milliAgo(day) || v.Verdict.Title != "All is well" {
		t.Errorf("%+v", v)
	}
}

func TestWrongClocks(t *testing.T) {
	for _, off := range []time.Duration{-50 * 365 * 24 * time.Hour, -2 * time.Hour, 5 * time.Hour} {
		s := serve(t, Options{})
		at := now.Add(-8 * time.Second)
		s.addRecord(zrelog.Record{
			Time: at.Add(off).UnixNano(), Received: at.UnixNano(), Replayed: true,
			Node: id(1), Run: 1, Seq: 1, Level: zrelog.Info, Event: zrelog.Enter, Peer: id(2),
		})
		v := ask[meshView](s, "/api/v1/mesh")
		if n := find(t, &v, 1); n.Known != at.UnixMilli() {
			t.Errorf("clock off by %v: known for %d ms", off, now.UnixMilli()-n.Known)
		}
	}
}

func TestAWeekFollowsTheLog(t *testing.T) {
	s := serve(t, Options{})
	s.meet(time.Minute, 1, 2)
	week := "/api/v1/health?from=" + formatMilli(now.Add(-7*24*time.Hour)) + "&to=" + formatMilli(now)
	ask[struct{}](s, week)
	s.add(0, 1, zrelog.Record{Event: zrelog.Exit, Peer: id(2), Attrs: map[string]any{zrelog.AttrReason: "refused"}})
	if health := ask[struct{ Mesh []stretch }](s, week).Mesh; health[len(health)-1].Is != story.Missing {
		t.Errorf("%+v", health)
	}
}

func TestABlockedStore(t *testing.T) {
	for waited, want := range map[time.Duration]story.State{time.Second: story.Connected, time.Minute: story.Unknown} {
		s := serve(t, Options{Waiting: func() time.Time { return now.Add(-waited) }})
		s.meet(time.Hour, 1, 2)
		if v := ask[meshView](s, "/api/v1/mesh"); v.Verdict.State != want {
			t.Errorf("after %v: %+v", waited, v.Verdict)
		}
	}
}

func TestAPauseDoesNotCutAnOutage(t *testing.T) {
	s := serve(t, Options{})
	s.meet(30*time.Minute, 1, 2)
	s.restart(25*time.Minute, 24*time.Minute)
	s.meet(24*time.Minute, 1, 2)
	s.add(20*time.Minute, 1, zrelog.Record{Event: zrelog.Exit, Peer: id(2), Attrs: map[string]any{zrelog.AttrReason: "refused"}})
	s.restart(10*time.Minute, 5*time.Minute)
	v := ask[meshView](s, "/api/v1/mesh")
	want := []stretch{{milliAgo(25 * time.Minute), milliAgo(24 * time.Minute), story.Unknown}, {milliAgo(20 * time.Minute), 0, story.Missing}}
	if n := find(t, &v, 2); !slices.Equal(n.Past, want) || n.Cause != "exited" {
		t.Errorf("got %+v, want the past %+v", n, want)
	}
}
