package page

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/zrelog/story"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// three is a mesh of three reporters. One has left, one is silent for another, and the
// third is a leader.
func three(t *testing.T) *site {
	s := serve(t, Options{})
	names := map[byte]string{1: "node-1", 2: "node-2", 3: "node-3", 4: "node-4"}
	for n := range byte(4) {
		for p := range byte(4) {
			if p != n {
				s.add(5*time.Minute, n+1, zrelog.Record{Event: zrelog.Enter, Peer: id(p + 1), Text: names[p+1]})
			}
		}
		s.add(4*time.Minute, n+1, zrelog.Record{Event: zrelog.Join, Group: "CHAT", Text: names[n+1]})
	}
	s.add(3*time.Minute, 1, zrelog.Record{Event: zrelog.Leader, Group: "CHAT", Peer: id(3), Text: "node-3"})
	for n := range byte(3) {
		s.add(30*time.Second, n+1, zrelog.Record{Event: zrelog.Exit, Peer: id(4), Text: "node-4", Attrs: map[string]any{
			zrelog.AttrReason: "expired", zrelog.AttrLost: int64(2),
		}})
	}
	s.add(20*time.Second, 1, zrelog.Record{Event: zrelog.Silent, Peer: id(2), Text: "node-2"})
	return s
}

func find(t *testing.T, p *meshView, n byte) *member {
	t.Helper()
	for i := range p.Nodes {
		if p.Nodes[i].ID == id(n).String() {
			return &p.Nodes[i]
		}
	}
	t.Fatalf("node %d is not in %+v", n, p)
	return nil
}

func TestMeshNow(t *testing.T) {
	p := ask[meshView](three(t), "/api/v1/mesh")
	if len(p.Nodes) != 4 || p.Reporters != 3 || p.At != now.UnixMilli() {
		t.Fatalf("%+v", p)
	}
	two := find(t, &p, 2)
	if two.State != ready || two.SeenBy != 1 || two.Sees != 2 || !two.Reports || two.Name != "node-2" || len(two.Groups) != 1 || two.Groups[0] != "CHAT" {
		t.Errorf("node 2: %+v", two)
	}
	if want := now.Add(-5 * time.Minute).UnixMilli(); two.Since != want {
		t.Errorf("node 2 is ready since %d, want %d", two.Since, want)
	}
	if leader := find(t, &p, 3); len(leader.Leads) != 1 || leader.Leads[0] != "CHAT" {
		t.Errorf("node 3: %+v", leader)
	}
	if left := find(t, &p, 4); left.State != gone || left.Since != now.Add(-30*time.Second).UnixMilli() {
		t.Errorf("node 4: %+v", left)
	}
	if len(p.Doubts) != 1 || p.Doubts[0] != (disagreement{id(1).String(), id(2).String(), silent}) {
		t.Errorf("doubts %+v", p.Doubts)
	}
}

func TestMeshOfThePast(t *testing.T) {
	s := three(t)
	at := func(ago time.Duration) string {
		return "/api/v1/mesh?at=" + formatMilli(now.Add(-ago))
	}
	p := ask[meshView](s, at(2*time.Minute))
	if four := find(t, &p, 4); four.State != ready || len(p.Doubts) != 0 {
		t.Errorf("two minutes ago: node 4 %+v, doubts %+v", four, p.Doubts)
	}
	if p := ask[meshView](s, at(time.Hour)); len(p.Nodes) != 0 {
		t.Errorf("an hour ago: %+v", p.Nodes)
	}
}

func TestEntriesAreFound(t *testing.T) {
	s := three(t)
	type answer struct {
		Entries []entry `json:"entries"`
		More    bool    `json:"more"`
	}
	all := ask[answer](s, "/api/v1/entries")
	if len(all.Entries) != 21 || all.More || all.Entries[0].Event != zrelog.Silent {
		t.Fatalf("%d entries, more %v, the first %+v", len(all.Entries), all.More, all.Entries[0])
	}
	first := ask[answer](s, "/api/v1/entries?limit=5")
	next := ask[answer](s, "/api/v1/entries?limit=5&before="+first.Entries[4].Key)
	if len(first.Entries) != 5 || !first.More || next.Entries[0].Key != all.Entries[5].Key {
		t.Errorf("pages: %+v, then %+v", first, next)
	}
	for query, want := range map[string]int{
		"node=" + id(1).String():                        7,
		"peer=" + id(2).String():                        4,
		"event=leader":                                  1,
		"event=EXIT&node=" + id(2).String():             1,
		"group=CHAT":                                    5,
		"text=expired":                                  3,
		"level=warning":                                 0,
		"group=" + url.QueryEscape("<b>no</b>"):         0,
		"until=" + formatMilli(now.Add(-time.Hour)):     0,
		"until=" + formatMilli(now.Add(-4*time.Minute)): 16,
	} {
		if got := ask[answer](s, "/api/v1/entries?"+query); len(got.Entries) != want {
			t.Errorf("%s: %d entries, want %d", query, len(got.Entries), want)
		}
	}
}

func TestSeries(t *testing.T) {
	s := three(t)
	s.add(90*time.Second, 1, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{zrelog.AttrRTT: int64(1500), zrelog.AttrRTTMax: int64(4000)}})
	s.add(80*time.Second, 2, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{zrelog.AttrRTT: int64(500), zrelog.AttrRTTMax: int64(9000)}})
	s.add(70*time.Second, 3, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{zrelog.AttrRTT: int64(2500)}})
	s.add(10*time.Second, 3, zrelog.Record{Event: zrelog.Gap, Attrs: map[string]any{zrelog.AttrLost: int64(5)}})
	type answer struct {
		Entries []entry `json:"entries"`
	}
	if said := ask[answer](s, "/api/v1/entries"); len(said.Entries) != 22 {
		t.Errorf("%d entries without STATUS, want 22", len(said.Entries))
	}
	if all := ask[answer](s, "/api/v1/entries?status=1"); len(all.Entries) != 25 {
		t.Errorf("%d entries with STATUS, want 25", len(all.Entries))
	}
	c := ask[timeline](s, "/api/v1/series?steps=6&from="+formatMilli(now.Add(-6*time.Minute))+"&to="+formatMilli(now))
	if c.Step != 60_000 || c.From != now.Add(-6*time.Minute).UnixMilli() {
		t.Errorf("from %d in steps of %v", c.From, c.Step)
	}
	want := map[string][]int64{
		"ENTER": {0, 12, 0, 0, 0, 0}, "EXIT": {0, 0, 0, 0, 0, 3}, "JOIN": {0, 0, 4, 0, 0, 0}, "STATUS": {0, 0, 0, 0, 3, 0},
		"total": {0, 12, 4, 1, 3, 5},
	}
	for kind, n := range want {
		for i := range n {
			if got := c.Events[kind]; len(got) != 6 || got[i] != n[i] {
				t.Errorf("%s: %v, want %v", kind, got, n)
				break
			}
		}
	}
	if m := c.RTT.Median[4]; m == nil || *m != 1.5 || c.RTT.Median[3] != nil {
		t.Errorf("medians %v", c.RTT.Median)
	}
	if m := c.RTT.Max[4]; m == nil || *m != 9 {
		t.Errorf("longest %v", c.RTT.Max)
	}
	if c.Lost[5] != 11 || c.Lost[4] != 0 {
		t.Errorf("lost %v, want 5 records and 3 times 2 messages at the end", c.Lost)
	}
}

// countingStore counts its queries.
type countingStore struct {
	store.Store
	asked int
}

func (s *countingStore) Query(ctx context.Context, f store.Filter) (store.Page, error) {
	s.asked++
	return s.Store.Query(ctx, f)
}

func (s *countingStore) Counts(ctx context.Context, since, until time.Time, steps int) ([]store.Bin, error) {
	s.asked++
	return s.Store.Counts(ctx, since, until, steps)
}

// The number of steps does not multiply the queries to the store.
func TestTimelineMakesFewQueries(t *testing.T) {
	s := countingStore{Store: three(t).store}
	if _, err := loadTimeline(t.Context(), &s, now.Add(-time.Hour), now, 240); err != nil || s.asked > 3 {
		t.Errorf("asked %d times: %v", s.asked, err)
	}
}

func TestAbout(t *testing.T) {
	s := three(t)
	a := ask[struct {
		Collector               string
		First, Last             int64
		Entries, Bytes, Dropped int64
	}](s, "/api/v1/about")
	if a.Collector != "collector" || a.Entries != 21 || a.First != now.Add(-5*time.Minute).UnixMilli() || a.Last != now.Add(-20*time.Second).UnixMilli() || a.Bytes == 0 {
		t.Errorf("%+v", a)
	}
}

func formatMilli(t time.Time) string { return strconv.FormatInt(t.UnixMilli(), 10) }

func TestHappenings(t *testing.T) {
	s := three(t)
	type answer struct {
		Happenings []happening `json:"happenings"`
	}
	all := ask[answer](s, "/api/v1/happenings?from="+formatMilli(now.Add(-time.Hour))+"&to="+formatMilli(now))
	var got []string
	for _, h := range all.Happenings {
		got = append(got, h.Who+h.What)
	}
	if want := "node-4 went missing, node-3 leads CHAT now, node-1 joined CHAT, 4 nodes connected"; !strings.HasPrefix(strings.Join(got, ", "), "node-4 went missing, node-3 leads CHAT now") || !strings.HasSuffix(want, got[len(got)-1]) {
		t.Errorf("%q", got)
	}
	if few := ask[answer](s, "/api/v1/happenings?only=problems&from=0&to="+formatMilli(now)); len(few.Happenings) != 1 || few.Happenings[0].Lines != 3 {
		t.Errorf("problems: %+v", few)
	}
}

func TestHealthViewsAndFigures(t *testing.T) {
	s := three(t)
	span := "?from=" + formatMilli(now.Add(-time.Hour)) + "&to=" + formatMilli(now)
	health := ask[struct {
		Mesh []stretch `json:"mesh"`
	}](s, "/api/v1/health"+span)
	if k := len(health.Mesh); k < 2 || health.Mesh[k-1].Is != story.Missing || health.Mesh[k-1].To != 0 || health.Mesh[k-2].Is != story.Connected {
		t.Errorf("%+v", health)
	}
	views := ask[struct{ Nodes, Views []string }](s, "/api/v1/views")
	if want := []string{"-w10", "1-10", "11-0", "----"}; !slices.Equal(views.Views, want) {
		t.Errorf("views %q, want %q", views.Views, want)
	}
	figures := ask[struct{ Lost []int64 }](s, "/api/v1/figures"+span)
	sum := int64(0)
	for _, n := range figures.Lost {
		sum += n
	}
	if sum != 6 {
		t.Errorf("%d messages are lost, want 6", sum)
	}
}

func TestAMissingNodeIsDismissed(t *testing.T) {
	s := three(t)
	v := ask[meshView](s, "/api/v1/mesh?without="+id(4).String()+"&without="+id(3).String())
	if len(v.Nodes) != 3 || v.Verdict.Title != "node-1 does not see node-2" {
		t.Errorf("%+v", v)
	}
	if status, _, body := s.get("/api/v1/mesh?without=node-4"); status != http.StatusBadRequest {
		t.Errorf("with a name: %d %s", status, body)
	}
}

func TestThePastHasRoundTripsBeyondThoseInMemory(t *testing.T) {
	s := serve(t, Options{})
	s.meet(time.Hour, 1, 2)
	ask[meshView](s, "/api/v1/mesh")
	for ago, rtt := range map[time.Duration]int64{75 * time.Second: 1000, 65 * time.Second: 2000, 55 * time.Second: 3000} {
		s.put(ago, 1, zrelog.Record{Event: zrelog.Status, Attrs: map[string]any{zrelog.AttrRTT: rtt}})
	}
	if v := ask[meshView](s, "/api/v1/mesh?at="+formatMilli(now.Add(-time.Minute))); find(t, &v, 1).RTT != 2 {
		t.Errorf("%+v", v)
	}
}

func TestThePastKeepsTheLatestStatusRecords(t *testing.T) {
	p := &period{clocks: clocks{}, story: story.New()}
	arrivals := []arrival{{change: story.Change{Node: id(1), Peer: id(2), Event: zrelog.Enter}}}
	for i := range int64(2*maxStatus + 1) {
		arrivals = append(arrivals, arrival{change: story.Change{At: i, Node: id(1), Event: zrelog.Status}})
	}
	p.add(arrivals)
	if len(p.changes) != 1+maxStatus || p.changes[0].Event != zrelog.Enter || p.changes[maxStatus].At != 2*maxStatus {
		t.Errorf("%d changes, from %+v", len(p.changes), p.changes[0])
	}
}
