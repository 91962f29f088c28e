package rollout

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/internal/fairshare"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/naming"
	"github.com/zyremesh/go-zyre/internal/order"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxEntry is the size limit of a FleetEntry as JSON, in bytes.
	maxEntry = maxInboxes*maxSnapshot + 1024
	// maxRecorders is the number of recorders that FetchFleet asks concurrently.
	maxRecorders = 4
	// tableTimeout is how long a recorder may send nothing.
	tableTimeout = 30 * time.Second
)

// FleetEntry is what is recorded about one member. Each part of a recorder's response has this form.
type FleetEntry struct {
	Key    string `json:"key"`
	Online bool   `json:"online,omitempty"` // the member is connected to the recorder
	Seen   Moment `json:"seen,omitzero"`
	// Current means that a receiver is connected, and reports its changes.
	Current bool `json:"current,omitempty"`
	// Listed is when Inboxes arrived or, if there are none, when a receiver connected that cannot report them.
	Listed  Moment     `json:"listed,omitzero"`
	Inboxes []Snapshot `json:"inboxes,omitempty"`
}

// Failures returns the number of files for which the command has failed, or could not start.
func (e *FleetEntry) Failures() (n int) {
	for _, inbox := range e.Inboxes {
		for i := range inbox.Files {
			if hasFailed(&inbox.Files[i]) {
				n++
			}
		}
	}
	return n
}

// merge adds what another recorder knows about the member.
func (e *FleetEntry) merge(other *FleetEntry) {
	e.Online = e.Online || other.Online
	if other.Seen.isAfter(e.Seen) {
		e.Seen = other.Seen
	}
	hasNewerFiles := other.Current
	if other.Current == e.Current {
		hasNewerFiles = other.Listed.isAfter(e.Listed)
	}
	if hasNewerFiles {
		e.Current = other.Current
		e.Listed = other.Listed
		e.Inboxes = other.Inboxes
	}
}

// Fleet returns everything that the recorder knows, by key. The inboxes must not be modified.
func (r *Recorder) Fleet() map[curve.Key]FleetEntry {
	r.mu.Lock()
	defer r.mu.Unlock()
	fleet := make(map[curve.Key]FleetEntry, len(r.members))
	for key, m := range r.members {
		fleet[key] = FleetEntry{Online: m.nodes > 0, Seen: m.seen, Current: len(m.watched) > 0, Listed: m.listed, Inboxes: m.inboxes}
	}
	return fleet
}

// serveTable streams a FleetEntry for each member, with the files that the caller may publish there.
func (r *Recorder) serveTable(ctx context.Context, call *service.Request) ([]byte, error) {
	end, ok := r.beginTable(call.CallerKey)
	if !ok {
		return nil, service.ErrBusy
	}
	defer end()
	for key, entry := range r.Fleet() {
		entry.Key = key.String()
		entry.Seen = entry.Seen.sent()
		entry.Listed = entry.Listed.sent()
		entry.Inboxes = slices.Clone(entry.Inboxes)
		for i, inbox := range entry.Inboxes {
			entry.Inboxes[i] = inbox.shownTo(r.guard.Policy(), call.CallerKey)
		}
		if err := call.Send(ctx, append(encode(entry), '\n')); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// beginTable counts a call until end is called, unless the caller has too many, or calls too often.
func (r *Recorder) beginTable(key curve.Key) (end func(), ok bool) {
	owner := fairshare.OwnerAt(key, "")
	r.mu.Lock()
	defer r.mu.Unlock()
	_, isListed := r.guard.Policy().Member(key)
	if !isListed || r.memberOf(key).tables.delay(tableInterval) > 0 || !r.tables.Allows(owner, 1, maxTables) {
		return nil, false
	}
	r.memberOf(key).tables.charge(tableInterval)
	r.tables.Add(owner, 1)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.tables.Add(owner, -1)
	}, true
}

// FetchFleet asks the connected recorders, and merges their answers. The node must have a roster. The
// result is nil if no recorder has answered. There is an error for each one that has not, which matches
// access.ErrDenied if the rules do not allow it to be a recorder.
func FetchFleet(ctx context.Context, m *service.Mesh) (fleet map[curve.Key]FleetEntry, problems []error) {
	rule := &recorderRule{guard: hooks.Guard(m.Node())}
	recorders := m.Node().PeersByGroup(naming.ServiceGroup + RecorderService)
	// The order breaks ties in merge, so it must be the same for every caller.
	order.Sort(recorders, func(a, b zyre.Peer) int { return strings.Compare(a.ID.String(), b.ID.String()) })
	for batch := range slices.Chunk(recorders, maxRecorders) {
		tables := make([]map[curve.Key]FleetEntry, len(batch))
		errs := make([]error, len(batch))
		var work sync.WaitGroup
		for i := range batch {
			work.Go(func() { tables[i], errs[i] = fetchTable(ctx, m, rule, identify(m.Node(), &batch[i])) })
		}
		work.Wait()
		for i, table := range tables {
			switch {
			case errs[i] != nil:
				problems = append(problems, fmt.Errorf("recorder %s: %w", console.NameWithID(batch[i].Name, batch[i].ID), errs[i]))
			case fleet == nil:
				fleet = table
			default:
				for key, entry := range table {
					merged := fleet[key]
					merged.merge(&entry)
					fleet[key] = merged
				}
			}
		}
	}
	return fleet, problems
}

// fetchTable returns the entries of one recorder for the members of this node's roster.
func fetchTable(ctx context.Context, m *service.Mesh, rule *recorderRule, peer engine.Identity) (map[curve.Key]FleetEntry, error) {
	if err := rule.check(peer.Key); err != nil {
		return nil, err
	}
	table := map[curve.Key]FleetEntry{}
	parts := 0
	for body, err := range m.Stream(ctx, access.ResultsService, nil, append(onlyTo(peer), service.Patience(tableTimeout))...) {
		if err != nil {
			return nil, err
		}
		if parts++; parts > rosterfile.MaxMembers+1 || len(body) > maxEntry {
			return nil, errors.New("its response is too large")
		}
		if len(body) == 0 {
			continue
		}
		var entry FleetEntry
		if err := json.Unmarshal(body, &entry); err != nil {
			return nil, fmt.Errorf("malformed response: %w", err)
		}
		hasTooManyFiles := slices.ContainsFunc(entry.Inboxes, func(s Snapshot) bool { return len(s.Files) > maxSnapshotFiles })
		if hasTooManyFiles || len(entry.Inboxes) > maxInboxes {
			return nil, errors.New("its response is too large")
		}
		now := wallClock(m.Node())
		entry.Seen.receive(now)
		entry.Listed.receive(now)
		key, _ := curve.ParseKey(entry.Key) // no member has the zero key
		if _, isListed := rule.guard.Policy().Member(key); isListed {
			table[key] = entry
		}
	}
	return table, rule.check(peer.Key)
}
