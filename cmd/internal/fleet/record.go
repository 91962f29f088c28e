package fleet

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/fairshare"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/roster/rosterfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxEntry is the size limit of an Entry as JSON, in bytes.
	maxEntry = maxInboxes*rollout.MaxSnapshot + 2*rollout.MaxOffersSize
	// maxRecorders is the number of recorders that Fetch asks concurrently.
	maxRecorders = 16
	// tableTimeout is how long a recorder may send nothing, in addition to a few round trips.
	tableTimeout = 5 * time.Second
	// minTableRate is the throughput below which a recorder times out although it sends something, in bytes per second.
	minTableRate = 500
	// tableGrace is the least time that the other recorders get once one has answered.
	tableGrace = 2 * time.Second
)

var errSlowRecorder = errors.New("it is too slow")

// Entry is what is recorded about one member. Each part of a recorder's response has this form.
type Entry struct {
	Key    string `json:"key"`
	Online bool   `json:"online,omitempty"` // the member is connected to the recorder
	Seen   Moment `json:"seen,omitzero"`
	// Current means that a receiver is connected, and reports its changes.
	Current bool `json:"current,omitempty"`
	// Listed is when Inboxes arrived or, if there are none, when a receiver connected that cannot report them.
	Listed  Moment             `json:"listed,omitzero"`
	Inboxes []rollout.Snapshot `json:"inboxes,omitempty"`
	// Outdated means that a receiver was connected, but its latest state has not arrived.
	Outdated bool `json:"outdated,omitempty"`

	Offers   []rollout.StandingOffer `json:"offers,omitempty"`
	Fallback string                  `json:"fallback,omitempty"` // the running version, if the member has fallen back to it
	Suspect  string                  `json:"suspect,omitempty"`  // likewise, if it may have
	// Declines lists the members with Offers whose files all its receivers decline, by name.
	Declines []string `json:"declines,omitempty"`
	// Contested means that it has ignored a version that may be newer, and that may still be on offer from a
	// publisher whose offers are not recorded.
	Contested bool `json:"contested,omitempty"`

	doubt Unknown // set by Fetch
}

// Failures returns the number of listed and private files that have failed.
func (e *Entry) Failures() (n int) {
	for _, inbox := range e.Inboxes {
		n += inbox.PrivateFailed
		for i := range inbox.Files {
			if inbox.Files[i].HasFailed() {
				n++
			}
		}
	}
	return n
}

func (e *Entry) exceedsLimits() bool {
	hasLargePart := slices.ContainsFunc(e.Inboxes, func(s rollout.Snapshot) bool { return len(s.Files) > rollout.MaxSnapshotFiles }) ||
		slices.ContainsFunc(e.Offers, rollout.StandingOffer.ExceedsLimits)
	return hasLargePart || len(e.Inboxes) > maxInboxes || len(e.Offers) > rollout.MaxOffers
}

func (m *member) entry() Entry {
	return Entry{
		Online: m.nodes > 0, Seen: m.seen, Current: len(m.watched) > 0, Listed: m.listed, Inboxes: m.inboxes, Outdated: m.isOutdated(),
	}
}

// Fleet returns everything that the recorder knows, by key. The inboxes must not be modified.
func (r *Recorder) Fleet() map[curve.Key]Entry {
	return r.fleetWith(func(offers []rollout.StandingOffer) []rollout.StandingOffer { return offers })
}

// fleetWith is like Fleet, but applies a filter to the offers of each member.
func (r *Recorder) fleetWith(filter func([]rollout.StandingOffer) []rollout.StandingOffer) map[curve.Key]Entry {
	policy := r.guard.Policy()
	var publishers []access.Member
	r.mu.Lock()
	fleet := make(map[curve.Key]Entry, len(r.members))
	for key, m := range r.members {
		entry := m.entry()
		entry.Fallback = m.fallback(engine.Behind)
		entry.Suspect = m.fallback(engine.UnknownLag)
		entry.Offers = filter(rollout.OffersAllowedFor(m.standingOffers(), policy, key))
		if publisher, isListed := policy.Member(key); isListed && len(entry.Offers) > 0 {
			publishers = append(publishers, publisher)
		}
		fleet[key] = entry
	}
	unrecorded := r.unrecordedPublishers()
	r.mu.Unlock()
	for key, entry := range fleet {
		for _, t := range entry.unordered() {
			mayOffer := func(publisher curve.Key) bool { return policy.Allows(publisher, access.Publish, t.Name) }
			entry.Contested = entry.Contested || slices.ContainsFunc(unrecorded, mayOffer)
		}
		for _, p := range publishers {
			if len(entry.Inboxes) > 0 && !slices.ContainsFunc(entry.Inboxes, func(s rollout.Snapshot) bool { return s.Accepts(policy, p.Key) }) {
				entry.Declines = append(entry.Declines, p.Name)
			}
		}
		fleet[key] = entry
	}
	return fleet
}

// runs reports whether one of the inboxes shows a running version.
func (e *Entry) runs(version string) bool {
	return slices.ContainsFunc(e.Inboxes, func(s rollout.Snapshot) bool { return s.Running == version })
}

// serveTable streams an Entry for each member, with the files that the caller may publish there.
func (r *Recorder) serveTable(ctx context.Context, call *service.Request) ([]byte, error) {
	end, ok := r.beginTable(call.CallerKey)
	if !ok {
		return nil, service.ErrBusy
	}
	defer end()
	fleet := r.fleetWith(func(offers []rollout.StandingOffer) []rollout.StandingOffer {
		return rollout.OffersAllowedFor(offers, r.guard.Policy(), call.CallerKey)
	})
	for key, entry := range fleet {
		entry.Key = key.String()
		entry.Seen = entry.Seen.sent()
		entry.Listed = entry.Listed.sent()
		entry.Inboxes = slices.Clone(entry.Inboxes)
		for i, inbox := range entry.Inboxes {
			entry.Inboxes[i] = inbox.ShownTo(r.guard.Policy(), call.CallerKey)
		}
		entry.Contested = entry.Contested && len(entry.unordered()) > 0
		if !entry.runs(entry.Fallback) {
			entry.Fallback = ""
		}
		if !entry.runs(entry.Suspect) {
			entry.Suspect = ""
		}
		if err := call.Send(ctx, append(rollout.Encode(entry), '\n')); err != nil {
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

// Fetch asks the connected recorders, and merges their answers. The node must have a roster. The
// result is nil if no recorder has answered. There is an error for each one that has not, which matches
// access.ErrDenied if the rules do not allow it to be a recorder. Once one has answered, the others get
// as much time again.
func Fetch(ctx context.Context, m *service.Mesh) (fleet map[curve.Key]Entry, problems []error) {
	rule := &rollout.RecorderRule{Guard: hooks.Guard(m.Node())}
	recorders := m.Node().PeersByGroup(naming.ServiceGroup + rollout.RecorderService)
	// The order breaks ties in merge, so it must be the same for every caller.
	order.Sort(recorders, func(a, b zyre.Peer) int { return strings.Compare(a.ID.String(), b.ID.String()) })
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	connectTime := lookup.ConnectTime(m.Node())
	began := time.Now()
	grace := time.AfterFunc(math.MaxInt64, func() { cancel(errSlowRecorder) })
	defer grace.Stop()
	var first sync.Once
	tables := make([]map[curve.Key]Entry, len(recorders))
	errs := make([]error, len(recorders))
	slots := make(chan struct{}, maxRecorders)
	var work sync.WaitGroup
	for i := range recorders {
		slots <- struct{}{}
		work.Go(func() {
			tables[i], errs[i] = fetchTable(ctx, m, rule, rollout.Identify(m.Node(), &recorders[i]), tableTimeout+connectTime)
			if errs[i] == nil {
				first.Do(func() { grace.Reset(max(time.Since(began), tableGrace) + connectTime) })
			}
			<-slots
		})
	}
	work.Wait()
	var answers []map[curve.Key]Entry
	isComplete := true
	for i, err := range errs {
		if err == nil {
			answers = append(answers, tables[i])
			continue
		}
		problems = append(problems, fmt.Errorf("recorder %s: %w", console.NameWithID(recorders[i].Name, recorders[i].ID), err))
		isComplete = isComplete && errors.Is(err, access.ErrDenied)
	}
	return mergeTables(answers, isComplete), problems
}

// fetchTable returns the entries of one recorder for the members of this node's roster. timeout is an idle timeout.
func fetchTable(ctx context.Context, m *service.Mesh, rule *rollout.RecorderRule, peer engine.Identity, timeout time.Duration) (map[curve.Key]Entry, error) {
	if err := rule.Check(peer.Key); err != nil {
		return nil, err
	}
	table := map[curve.Key]Entry{}
	parts := 0
	deadline := time.Now().Add(timeout)
	for body, err := range m.Stream(ctx, access.ResultsService, rollout.Encode(rollout.StandingRequest{Standing: true}), append(rollout.OnlyTo(peer), service.Patience(timeout))...) {
		if err != nil {
			return nil, cmp.Or(context.Cause(ctx), err)
		}
		if deadline = deadline.Add(time.Duration(len(body)) * time.Second / minTableRate); time.Now().After(deadline) {
			return nil, errSlowRecorder
		}
		if parts++; parts > rosterfile.MaxMembers+1 || len(body) > maxEntry {
			return nil, errors.New("its response is too large")
		}
		if len(body) == 0 {
			continue
		}
		var entry Entry
		if err := json.Unmarshal(body, &entry); err != nil {
			return nil, fmt.Errorf("malformed response: %w", err)
		}
		if entry.exceedsLimits() {
			return nil, errors.New("its response is too large")
		}
		now := wallClock(m.Node())
		entry.Seen.receive(now)
		entry.Listed.receive(now)
		key, _ := curve.ParseKey(entry.Key) // no member has the zero key
		if _, isListed := rule.Guard.Policy().Member(key); isListed {
			entry.Offers = rollout.OffersAllowedFor(entry.Offers, rule.Guard.Policy(), key)
			table[key] = entry
		}
	}
	return table, rule.Check(peer.Key)
}
