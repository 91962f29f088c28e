package cluster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
)

// observation is an event about a peer that a node reported.
type observation struct {
	at     time.Duration
	by     string // an ID
	kind   history.Kind
	peer   string // an ID
	reason string
}

// observations collects the events ENTER, EXIT, EVASIVE and SILENT of all nodes.
type observations struct {
	mu   sync.Mutex
	list []observation // guarded by mu
}

func (w *observations) add(r *history.Record) {
	switch r.Kind {
	case history.Enter, history.Exit, history.Evasive, history.Silent:
	default:
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.list = append(w.list, observation{r.At, r.Node.String(), r.Kind, r.Peer.String(), r.Reason})
}

// since returns the observations from a time on.
func (w *observations) since(from time.Duration, match func(observation) bool) []observation {
	w.mu.Lock()
	defer w.mu.Unlock()
	var found []observation
	for _, e := range w.list {
		if e.at >= from && match(e) {
			found = append(found, e)
		}
	}
	return found
}

// observationsOf returns the observations of some kinds from a time on, in order.
func (s *testbed) observationsOf(from time.Duration, kinds ...history.Kind) []observation {
	found := s.watch.since(from, func(e observation) bool { return slices.Contains(kinds, e.kind) })
	slices.SortStableFunc(found, func(a, b observation) int { return int(a.at - b.at) })
	return found
}

func (s *testbed) exits(from time.Duration) []observation {
	return s.observationsOf(from, history.Exit)
}

// noteExits records how many peers exited, and why.
func (s *testbed) noteExits(from time.Duration) {
	reasons := map[string]int{}
	for _, e := range s.exits(from) {
		reasons[e.reason]++
	}
	var counts []string
	for _, reason := range slices.Sorted(maps.Keys(reasons)) {
		counts = append(counts, fmt.Sprintf("%d %s", reasons[reason], reason))
	}
	s.note("EXIT events", cmp.Or(strings.Join(counts, ", "), "none"))
}

// noExit returns an error if a peer exited.
func (s *testbed) noExit(from time.Duration) error {
	if all := s.exits(from); len(all) > 0 {
		return fmt.Errorf("%d EXIT events, expected none; the first: %s", len(all), s.describe(all[0]))
	}
	return nil
}

// noExitAmong returns an error if one of these hosts reported the exit of another.
func (s *testbed) noExitAmong(from time.Duration, hosts ...*host) error {
	for _, e := range s.exits(from) {
		by := slices.ContainsFunc(hosts, func(h *host) bool { return h.ids[e.by] })
		of := slices.ContainsFunc(hosts, func(h *host) bool { return h.ids[e.peer] })
		if by && of {
			return fmt.Errorf("%s, although both were healthy", s.describe(e))
		}
	}
	return nil
}

// describe returns an observation as a sentence.
func (s *testbed) describe(e observation) string {
	text := fmt.Sprintf("at %v %s reported %s of %s", e.at.Round(time.Millisecond), s.nodeName(e.by), e.kind, s.nodeName(e.peer))
	if e.reason != "" {
		text += ", reason " + e.reason
	}
	return text
}

func (s *testbed) nodeName(id string) string {
	for _, h := range s.all {
		if h.ids[id] {
			return h.spec.Name
		}
	}
	return id[:8]
}
