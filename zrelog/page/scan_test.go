package page

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/slowlog"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

// serveSlow is like serve, but the page sees the store through slow.
func serveSlow(t *testing.T, slow *slowlog.Store) *site {
	t.Helper()
	return serveThrough(t, Options{}, func(s store.Store) store.Store {
		slow.Store = s
		return slow
	})
}

// putValves stores five lines about a valve, with 20 others after each.
func (s *site) putValves() {
	for i, name := range []string{"a", "b", "c", "d", "e"} {
		ago := time.Duration(i+1) * time.Minute
		s.put(ago, 1, zrelog.Record{Text: name, Attrs: map[string]any{"part": "valve"}})
		s.flood(ago-time.Second, 20)
	}
}

// A result is a response to a search.
type result struct {
	Entries    []entry
	Happenings []happening
	More       bool
	Stop       *stop
	Damaged    *damage
}

func (r *result) texts() (all string) {
	for _, e := range r.Entries {
		all += e.Text
	}
	for _, h := range r.Happenings {
		all += strings.TrimPrefix(h.What, ": ")
	}
	return all
}

// steps continues a search until it has ended, and returns the texts of each response.
func (s *site) steps(path string) (all []string) {
	for before := ""; ; {
		r := ask[result](s, path+"&before="+before)
		all = append(all, r.texts())
		if r.Stop == nil {
			return all
		}
		before = r.Stop.Key
	}
}

var lastHour = fmt.Sprintf("from=%d&to=%d", now.Add(-time.Hour).UnixMilli(), now.UnixMilli())

func TestASearchStopsOnlyIfItHasATimeout(t *testing.T) {
	s := serveSlow(t, &slowlog.Store{Step: 42})
	s.putValves()
	for _, path := range []string{"/api/v1/entries?text=valve", "/api/v1/entries?not=served", "/api/v1/happenings?text=valve&" + lastHour} {
		check.Equal(t, path, s.steps(path), []string{"abcde"})
		check.Equal(t, path+" with a timeout", s.steps(path+"&timeout=5000"), []string{"ab", "cd", "e"})
		for _, bad := range []string{"timeout=0", "timeout=5001", "timeout=1s", "before=x"} {
			status, _, _ := s.get(path + "&" + bad)
			check.Equal(t, bad, status, http.StatusBadRequest)
		}
	}
	first := ask[result](s, "/api/v1/entries?text=valve&timeout=1")
	check.Equal(t, "more after a timeout", first.More, true)
	check.Equal(t, "the time searched", first.Stop.Time, now.Add(-2*time.Minute).UnixMilli())
	for limit, want := range map[int]string{2: "ab true", 3: "abc true", 5: "abcde false"} {
		r := ask[result](s, fmt.Sprint("/api/v1/entries?text=valve&limit=", limit))
		check.Equal(t, "a complete page", fmt.Sprint(r.texts(), " ", r.More), want)
	}
}

func TestAllFiltersOfASearchContinueFromOnePlace(t *testing.T) {
	for _, slowLevel := range []zrelog.Level{zrelog.Error, zrelog.Warning} {
		slow := &slowlog.Store{}
		slow.Before = func(_ context.Context, f *store.Filter) error {
			if f.Timeout != 0 {
				slow.Step = map[bool]int{true: 2, false: 3}[f.Level == slowLevel]
			}
			return nil
		}
		s := serveSlow(t, slow)
		for i, name := range []string{"a", "b", "c", "d", "e"} {
			s.put(time.Duration(i+1)*time.Minute, 1, zrelog.Record{Level: zrelog.Error, Text: name, Attrs: map[string]any{"part": "valve"}})
		}
		check.Equal(t, "the steps", s.steps("/api/v1/happenings?only=problems&text=valve&timeout=1&"+lastHour), []string{"ab", "cd", "e"})
	}
}

func TestExclusionsApplyToAStoreThatIgnoresThem(t *testing.T) {
	s := serveSlow(t, &slowlog.Store{Before: func(_ context.Context, f *store.Filter) error {
		f.Not = nil
		return nil
	}})
	s.putValves()
	r := ask[result](s, "/api/v1/entries?not=served&not=b&limit=3")
	check.Equal(t, "the entries", r.texts(), "acd")
	check.Equal(t, "more", r.More, true)
}

func TestASearchLastsAsLongAsItsRequest(t *testing.T) {
	for _, path := range []string{"/api/v1/entries?text=absent", "/api/v1/happenings?text=absent&" + lastHour} {
		request, leave := context.WithCancel(t.Context())
		var deadlines []time.Time
		s := serveSlow(t, &slowlog.Store{Step: 10, Before: func(ctx context.Context, f *store.Filter) error {
			if !strings.HasPrefix(f.Text, "absent") {
				return nil
			}
			deadline, _ := ctx.Deadline()
			if deadlines = append(deadlines, deadline); len(deadlines) == 3 {
				leave()
			}
			return ctx.Err()
		}})
		s.putValves()
		s.page.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(request, http.MethodGet, s.url+path, nil))
		leave()
		check.Equal(t, "steps of "+path, len(deadlines), 3)
		check.Equal(t, "each step has a deadline", deadlines[0].IsZero(), false)
	}
}

func TestEveryViewReportsDamage(t *testing.T) {
	from, to := now.Add(-30*time.Minute), now.Add(-20*time.Minute)
	s := serveSlow(t, &slowlog.Store{Damaged: []store.Damage{
		{From: from.Add(time.Minute), To: from.Add(2 * time.Minute)}, {From: from, To: to},
	}})
	s.putValves()
	want := &damage{from.UnixMilli(), to.UnixMilli()}
	for _, path := range []string{"entries", "mesh", "views", "happenings", "health", "figures", "series"} {
		check.Equal(t, path, ask[result](s, "/api/v1/"+path+"?steps=1&"+lastHour).Damaged, want)
	}
	for _, path := range []string{"/api/v1/entries?text=valve", "/api/v1/happenings?text=valve&" + lastHour} {
		check.Equal(t, path, s.steps(path), []string{"abcde"})
	}
	for _, intact := range [][2]time.Time{{to.Add(time.Second), now}, {now.Add(-time.Hour), from.Add(-time.Second)}} {
		for _, path := range []string{"entries", "happenings", "health"} {
			query := fmt.Sprintf("?since=%d&until=%d&from=%[1]d&to=%[2]d", intact[0].UnixMilli(), intact[1].UnixMilli())
			check.Equal(t, path+query, ask[result](s, "/api/v1/"+path+query).Damaged, nil)
		}
	}
}

func TestASearchReportsDamageThatLoadingHasNotSeen(t *testing.T) {
	slow := &slowlog.Store{}
	slow.Before = func(_ context.Context, f *store.Filter) error {
		if f.Text == "valve*" {
			slow.Damaged = []store.Damage{{From: now, To: now}}
		}
		return nil
	}
	got := ask[result](serveSlow(t, slow), "/api/v1/happenings?text=valve&"+lastHour).Damaged
	check.Equal(t, "the damage", got, &damage{now.UnixMilli(), now.UnixMilli()})
}
