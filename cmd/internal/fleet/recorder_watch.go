package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/backoff"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxInboxes is the number of receivers of one member that are recorded.
	maxInboxes = 4
	// paceBurst is how many actions a pace allows without a delay. It covers several roll-outs in a row.
	paceBurst = 30
	// askInterval is the pace at which one member is asked.
	askInterval = 10 * time.Second
	// maxCount limits the numbers of files that a peer reports, so that sums cannot overflow.
	maxCount = 1 << 24
)

// askBackoff is the delay before a receiver that does not answer is asked again.
var askBackoff = backoff.Policy{First: time.Second, Max: 15 * time.Minute}

// resultsGroup contains the nodes that answer queries.
const resultsGroup = naming.ServiceGroup + access.ResultsService

// pace limits the rate of an action that a member can cause. It is a token bucket.
type pace struct {
	full time.Time // when the whole burst is available again
}

// delay returns how long the next action must wait, if there may be one per interval.
func (p *pace) delay(interval time.Duration) time.Duration {
	if p.full.IsZero() {
		return 0
	}
	return max(time.Until(p.full)-(paceBurst-1)*interval, 0)
}

// charge counts an action.
func (p *pace) charge(interval time.Duration) {
	if now := time.Now(); p.full.Before(now) {
		p.full = now
	}
	p.full = p.full.Add(interval)
}

// noteJoin is an observer of the node. It wakes the session of a peer that starts to answer queries.
func (r *Recorder) noteJoin(ev *zyre.Event) {
	if ev.Kind != zyre.Join || ev.Group != resultsGroup {
		return
	}
	if joined, isWatched := r.joined.Load(ev.Peer); isWatched {
		clock.Wake(joined.(chan struct{}))
	}
}

// watch repeats follow for a session until alive is done. Its calls use ctx instead, so that an
// answer that arrives just before the peer leaves is not lost.
func (r *Recorder) watch(ctx, alive context.Context, s *session, follow func(ctx, alive context.Context, s *session) (int, error)) {
	joined := make(chan struct{}, 1)
	r.joined.Store(s.id, joined)
	defer r.joined.CompareAndDelete(s.id, joined)
	for delay := askBackoff.First; alive.Err() == nil; delay = askBackoff.Next(delay) {
		var retry <-chan time.Time
		if peer, _ := r.node.Peer(s.id); slices.Contains(peer.Groups, resultsGroup) {
			r.noteBehind(s, rollout.HasInbox(&peer))
			answers, err := follow(ctx, alive, s)
			if answers > 0 {
				delay = askBackoff.First
			}
			if delay == 16*askBackoff.First && alive.Err() == nil { // Earlier failures may be due to a restart or an outdated roster.
				r.log.Warn("cannot record the files of a device; retrying", "device", peer.Name, "error", err)
			}
			retry = time.After(delay)
		}
		select {
		case <-retry:
		case <-joined:
			delay = askBackoff.First
		case <-alive.Done():
		}
	}
}

// follow records each change of a session's inbox until a call fails, and returns the number of answers.
func (r *Recorder) follow(ctx, alive context.Context, s *session) (answers int, err error) {
	select {
	case s.member.slots <- struct{}{}:
	case <-alive.Done():
		return 0, alive.Err()
	}
	defer func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(s.member.watched, s)
		<-s.member.slots
	}()
	for known := ""; ; answers++ {
		if err := r.awaitPace(alive, s); err != nil {
			return answers, err
		}
		body, err := r.ask(ctx, s, rollout.Request{Inventory: true, Snapshot: true, Known: known}, rollout.MaxSnapshot)
		if err == nil {
			err = r.record(s, body)
		}
		if err != nil {
			if answers > 0 && (len(body) > 0 || errors.Is(err, errResponseSize)) { // it has changed
				r.noteBehind(s, true)
			}
			return answers, err
		}
		known = engine.Tag(string(body))
	}
}

func (r *Recorder) noteBehind(s *session, isBehind bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.setBehind(s, isBehind)
}

// awaitPace waits until a session may be asked again. Meanwhile, its changes go unnoticed.
func (r *Recorder) awaitPace(ctx context.Context, s *session) error {
	for {
		r.mu.Lock()
		delay := s.member.asks.delay(askInterval)
		if delay == 0 {
			s.member.asks.charge(askInterval)
		}
		if _, hasAnswered := s.member.watched[s]; hasAnswered {
			r.setBehind(s, delay > 0)
		}
		r.mu.Unlock()
		if err := clock.Sleep(ctx, delay); err != nil || delay == 0 {
			return err
		}
	}
}

// ask returns a session's response to req, which may have up to limit bytes.
func (r *Recorder) ask(ctx context.Context, s *session, req any, limit int) (body []byte, err error) {
	for piece, err := range r.mesh.Stream(ctx, access.ResultsService, rollout.Encode(req), rollout.OnlyTo(engine.Identity{ID: s.id, Key: s.key})...) {
		if err != nil {
			return nil, err
		}
		if len(body)+len(piece) > limit {
			return nil, fmt.Errorf("%w: the limit is %d bytes", errResponseSize, limit)
		}
		body = append(body, piece...)
	}
	return body, nil
}

var errResponseSize = errors.New("the response is too large")

// record stores the answer of a session.
func (r *Recorder) record(s *session, body []byte) error {
	var snapshot rollout.Snapshot
	if err := json.Unmarshal(body, &snapshot); err != nil {
		return fmt.Errorf("malformed response: %w", err)
	}
	snapshot.Hidden = min(max(snapshot.Hidden, 0), maxCount)
	snapshot.Private = min(max(snapshot.Private, 0), maxCount)
	snapshot.PrivateFailed = min(max(snapshot.PrivateFailed, 0), snapshot.Hidden)
	snapshot.Omitted = min(max(snapshot.Omitted, 0), maxCount)
	if len(snapshot.Fit()) > rollout.MaxSnapshot { // Escaping can make text longer than it arrived.
		return errResponseSize
	}
	now := wallClock(r.node)
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, old := range s.member.inboxes {
		if old.Inbox == snapshot.Inbox && old.IsAfter(snapshot.Position) && r.sessions[s.id] != s {
			return nil // the receiver has restarted, and its first answer has overtaken this one
		}
	}
	s.member.watched[s] = snapshot.Inbox
	s.member.hasMissed = false
	if s.entered.After(s.member.answered) {
		s.member.answered = s.entered
	}
	s.member.replaceInboxes(&snapshot, now)
	s.member.followVersion(&snapshot)
	if s.member.nodes > 0 {
		s.member.seen.set(time.Now(), now)
	}
	r.markUnsaved(s.key)
	return nil
}

// replaceInboxes adds a snapshot, and drops those of receivers that are not running.
// Otherwise, the last failure in an abandoned inbox would be reported forever.
func (m *member) replaceInboxes(next *rollout.Snapshot, now time.Time) {
	running := slices.Collect(maps.Values(m.watched))
	byInbox := map[string]rollout.Snapshot{}
	for _, old := range m.inboxes {
		if slices.Contains(running, old.Inbox) {
			byInbox[old.Inbox] = old
		}
	}
	byInbox[next.Inbox] = *next
	m.inboxes = nil
	for _, inbox := range slices.Sorted(maps.Keys(byInbox)) {
		m.inboxes = append(m.inboxes, byInbox[inbox])
	}
	m.listed.set(time.Now(), now)
}
