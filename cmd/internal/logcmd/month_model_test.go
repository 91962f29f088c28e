//go:build long

package logcmd

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/page"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

var modelSeeds = flag.Uint64("seeds", 1, "the number of random logs that TestReadersAgreeWithAScan makes")

var (
	modelStart = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	modelWords = []string{"pump", "valve", "raid", "lamp"}
)

// A logModel is a random month of a mesh, and what readers must find in its log.
type logModel struct {
	*plant
	log     *testLog
	stored  []zrelog.Record // by filing time
	names   map[zre.ID]string
	moments []moment
	foundBy map[string][]string // by the text of a line, the searches that match it
}

// A moment lists the nodes that were running at a time.
type moment struct {
	at      time.Time
	running []string
}

func TestReadersAgreeWithAScan(t *testing.T) {
	long.Only(t)
	for _, kind := range storeKinds {
		for seed := range *modelSeeds {
			t.Run(fmt.Sprint(kind, "/", seed), func(t *testing.T) {
				m := &logModel{plant: newPlant(seed, modelStart), log: newTestLog(t, kind), names: map[zre.ID]string{}}
				m.foundBy = map[string][]string{}
				m.live()
				m.log.with(t, true, func(s store.Store) { m.stored = m.deliver(t, s, 97) })
				slices.SortFunc(m.stored, func(a, b zrelog.Record) int { return cmp.Compare(a.Time, b.Time) })
				m.compare(t, "new", false)
				m.log.downgrade(t)
				m.compare(t, "of an earlier release", false)
				m.compare(t, "indexed again", true)
				m.prune(t)
				m.compare(t, "pruned", false)
			})
		}
	}
}

// live runs three servers that restart and crash, and more runs of a job than a filter can list.
func (m *logModel) live() {
	var servers []*plantNode
	for _, name := range []string{"gateway", "Küche", "nas"} {
		servers = append(servers, m.start(plantNode{name: name}))
	}
	for range 380 {
		job := m.start(plantNode{
			name:   pick(m.random, append(slices.Repeat([]string{"backup"}, 9), "report")...),
			isMute: m.random.IntN(10) == 0,
			ahead:  pick(m.random, 0, 0, 2*time.Second+100*time.Microsecond, -time.Minute+100*time.Microsecond),
		})
		reason := pick(m.random, "goodbye", "goodbye", "goodbye", "expired")
		if reason == "goodbye" {
			job.delay = pick(m.random, 0, 40*time.Millisecond, 5*time.Second, 20*time.Minute)
		}
		for _, n := range []*plantNode{job, pick(m.random, servers...)} {
			level := pick(m.random, zrelog.Error, zrelog.Warning, zrelog.Info, zrelog.Debug)
			m.report(n, m.newLine(level))
		}
		for _, n := range m.running {
			m.names[n.id] = n.name
		}
		m.stop(job, reason)
		if i := m.random.IntN(40); i < len(servers) {
			m.stop(servers[i], pick(m.random, "goodbye", "expired"))
			m.now = m.now.Add(pick(m.random, time.Millisecond, time.Minute))
			servers[i] = m.start(plantNode{name: servers[i].name, id: pick(m.random, zre.ID{}, servers[i].id)})
			m.names[servers[i].id] = servers[i].name
		}
		m.now = m.now.Add(30 * time.Minute)
		m.reportStatus()
		now := moment{at: m.now.Add(pick(m.random, time.Minute, 50*time.Minute))}
		for _, n := range m.running {
			now.running = append(now.running, n.id.String())
		}
		slices.Sort(now.running)
		m.moments = append(m.moments, now)
		m.now = m.now.Add(80 * time.Minute)
	}
}

// newLine returns a line with a unique text, and notes the searches that it was made to match.
func (m *logModel) newLine(level zrelog.Level) zrelog.Record {
	word := pick(m.random, modelWords...)
	phrase := pick(m.random, "is at", "at is", "is not at")
	status := pick[int64](m.random, 200, 500)
	r := zrelog.Record{Level: level, Text: fmt.Sprint(word, " ", phrase, " ", len(m.foundBy))}
	if form := pick(m.random, "", " status=%d bytes=%d", ` {"status":%d,"bytes":%d}`); form != "" {
		r.Text += fmt.Sprintf(form, status, 700-status)
	} else {
		r.Attrs = map[string]any{"status": status, "bytes": 700 - status}
	}
	m.foundBy[r.Text] = []string{word, `"` + phrase + `"`, fmt.Sprint("status=", status), fmt.Sprintf("%q status=%d*", phrase, status/100)}
	return r
}

// prune applies both kinds of retention.
func (m *logModel) prune(t *testing.T) {
	m.log.with(t, true, func(s store.Store) {
		size := check.Must(store.Totals(t.Context(), s)).Bytes
		removed := check.Must(s.Prune(t.Context(), store.Retention{Before: modelStart.AddDate(0, 0, 2), Bytes: size * 3 / 4}))
		want := len(m.stored) - int(removed)
		m.stored = nil
		for e, err := range store.All(t.Context(), s, store.Filter{Oldest: true}) {
			check.NoError(t, err)
			m.stored = append(m.stored, e.Record)
		}
		check.Equal(t, "records after pruning", len(m.stored), want)
	})
	m.moments = m.moments[len(m.moments)*9/10:]
}

func (m *logModel) compare(t *testing.T, stage string, canWrite bool) {
	t.Run(stage, func(t *testing.T) {
		m.log.with(t, canWrite, func(s store.Store) {
			p := page.New(page.Options{Store: s, Now: func() time.Time { return m.now }})
			defer p.Close()
			check.Equal(t, "about", askPage[struct{ Entries int }](t, p, "about", nil).Entries, len(m.stored))
			for range 3 {
				m.comparePresence(t, s, p, pick(m.random, m.moments...))
			}
			for range 8 {
				q := m.newQuestion()
				m.compareCommands(t, q)
				m.compareEntries(t, p, q)
			}
			for i, search := range []string{`"is at"`, "status=500", `"at is" status=2*`} {
				for _, values := range []url.Values{{"text": {search}}, {"not": {search, modelWords[i]}}, {"text": {"pump"}, "not": {search}}} {
					q := question{since: m.now.Add(-48 * time.Hour).Truncate(time.Second), until: m.now.Truncate(time.Second), values: values}
					m.compareCommands(t, q)
					m.compareEntries(t, p, q)
					m.compareTail(t, q)
				}
			}
			m.compareSearch(t, p, m.newQuestion())
			m.compareTrace(t, m.newQuestion())
		})
	})
}

func askPage[T any](t *testing.T, p *page.Page, route string, query url.Values) (answer T) {
	t.Helper()
	w := httptest.NewRecorder()
	p.ServeHTTP(w, httptest.NewRequest("GET", "http://127.0.0.1/api/v1/"+route+"?"+query.Encode(), nil))
	if err := json.Unmarshal(w.Body.Bytes(), &answer); err != nil {
		t.Fatalf("%s %v: %s", route, query, w.Body)
	}
	return answer
}

func millis(at time.Time) []string { return []string{fmt.Sprint(at.UnixMilli())} }

func (m *logModel) comparePresence(t *testing.T, s store.Store, p *page.Page, want moment) {
	var present, shown []string
	for _, n := range check.Must(s.Snapshot(t.Context(), want.at)).Nodes {
		present = append(present, n.ID.String())
	}
	check.Equal(t, fmt.Sprint("the snapshot at ", want.at), present, want.running)
	type mesh struct{ Nodes []struct{ ID, State string } }
	for _, n := range askPage[mesh](t, p, "mesh", url.Values{"at": millis(want.at)}).Nodes {
		if n.State != "gone" {
			shown = append(shown, n.ID)
		}
	}
	check.Equal(t, fmt.Sprint("the mesh at ", want.at), shown, want.running)
}

// A question is a filter. Its keys are both flags and parameters of the route entries.
type question struct {
	since, until time.Time
	values       url.Values
}

func (m *logModel) newQuestion() question {
	q := question{since: modelStart.Add(time.Duration(m.random.IntN(700))*time.Hour - 5*time.Minute), values: url.Values{}}
	q.until = q.since.Add(pick(m.random, time.Hour, 48*time.Hour, 100*time.Hour))
	id := pick(m.random, m.stored...).Node.String()
	for range pick(m.random, 1, 1, 2) {
		q.values.Add(pick(m.random, "node", "node", "peer"), pick(m.random, "backup", "BACKUP", "report", "küche", "nas", id, id[:5]))
	}
	switch m.random.IntN(4) {
	case 0:
		q.values.Set("level", "warning")
	case 1:
		q.values.Set("text", pick(m.random, modelWords...))
	}
	return q
}

// scan returns the records that q selects.
func (m *logModel) scan(q question) (found []zrelog.Record) {
	isMeant := func(role string, id zre.ID) bool {
		return q.values[role] == nil || slices.ContainsFunc(q.values[role], func(who string) bool {
			return strings.EqualFold(m.names[id], who) || strings.HasPrefix(id.String(), who)
		})
	}
	for _, r := range m.stored {
		finds := func(search string) bool { return slices.Contains(m.foundBy[r.Text], search) }
		switch {
		case r.When().Before(q.since), !r.When().Before(q.until):
		case !isMeant("node", r.Node), !isMeant("peer", r.Peer):
		case q.values.Has("level") && r.Level > zrelog.Warning:
		case slices.ContainsFunc(q.values["not"], finds):
		case !q.values.Has("text"), finds(q.values.Get("text")):
			found = append(found, r)
		}
	}
	return found
}

// run returns the output of a command with the flags of q.
func (m *logModel) run(t *testing.T, q question, args ...string) string {
	args = append(args, "--since", q.since.Format(time.RFC3339), "--until", q.until.Format(time.RFC3339))
	for name, values := range q.values {
		for _, value := range values {
			args = append(args, "--"+name, value)
		}
	}
	code, stdout, stderr := clitest.Execute(t, "", m.log.command(args...)...)
	if code != 0 {
		t.Fatalf("%q exits with %d: %s", args, code, stderr)
	}
	return stdout
}

func (m *logModel) compareCommands(t *testing.T, q question) {
	var want []string
	for _, r := range m.scan(q) {
		want = append(want, string(check.Must(json.Marshal(jsonRecordOf(&r))))+"\n")
	}
	check.Equal(t, fmt.Sprint("export ", q), m.run(t, q, "export"), strings.Join(want, ""))
	check.Equal(t, fmt.Sprint("query ", q), m.run(t, q, "query", "--json", "--limit=7"), strings.Join(want[max(len(want)-7, 0):], ""))
}

func (m *logModel) compareTail(t *testing.T, q question) {
	tail := logTail{search: searchFlags{text: q.values.Get("text"), not: q.values["not"]}}
	filter := check.Must(tail.filter())
	var shown []zrelog.Record
	for _, r := range m.scan(question{since: q.since, until: q.until}) {
		if filter.shows(&r) {
			shown = append(shown, r)
		}
	}
	check.Equal(t, fmt.Sprint("tail ", q), shown, m.scan(q))
}

func (m *logModel) compareEntries(t *testing.T, p *page.Page, q question) {
	var got, want []int64
	for _, r := range slices.Backward(m.scan(q)) {
		want = append(want, r.When().UnixMilli())
	}
	query := url.Values{"since": millis(q.since), "until": millis(q.until.Add(-1)), "status": {"1"}}
	maps.Copy(query, q.values)
	for more := true; more; {
		answer := askPage[struct {
			Entries []struct {
				Key  string
				Time int64
			}
			More bool
		}](t, p, "entries", query)
		for _, e := range answer.Entries {
			got = append(got, e.Time)
			query.Set("before", e.Key)
		}
		more = answer.More
	}
	check.Equal(t, fmt.Sprint("entries ", q), got, want)
}

// compareSearch relies on lines that are too far apart to be merged. It searches the whole month,
// because rows have the time of arrival.
func (m *logModel) compareSearch(t *testing.T, p *page.Page, q question) {
	word := pick(m.random, modelWords...)
	q.values = url.Values{"text": {word}, "level": {"warning"}}
	check.Equal(t, "folded rows", strings.Count(m.run(t, q, "query", "--fold"), word), len(m.scan(q)))
	q.since = modelStart.Add(-time.Hour)
	q.until = m.now
	query := url.Values{"from": millis(q.since), "to": millis(q.until), "text": {word}, "only": {"problems"}}
	found := askPage[struct{ Happenings []any }](t, p, "happenings", query)
	check.Equal(t, "problems with "+word, len(found.Happenings), len(m.scan(q)))
}

func (m *logModel) compareTrace(t *testing.T, q question) {
	q.values = url.Values{"node": {"nas", "backup"}, "peer": {"nas", "backup"}}
	want := len(m.scan(q))
	q.values = nil
	check.Equal(t, "traced records", strings.Count(m.run(t, q, "trace", "nas", "backup", "--json"), `"type":"LOG"`), want)
}
