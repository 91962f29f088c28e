package fleet

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/curve"
)

// goneLifetime is how long an offer still counts after its publisher has left. It is measured in the
// recorder's running time, because wall clocks may be wrong.
const goneLifetime = 24 * time.Hour

var errTooManyOffers = fmt.Errorf("the member's standing offers exceed %d, or %d bytes", rollout.MaxOffers, rollout.MaxOffersSize)

// recordedOffer is a standing offer of a member. It is guarded by Recorder.mu.
type recordedOffer struct {
	offer   rollout.StandingOffer
	session *session  // nil if it is gone
	lost    time.Time // when it went
}

// current returns the offer with Gone set.
func (o *recordedOffer) current() rollout.StandingOffer {
	offer := o.offer
	offer.Gone = 0
	if o.session == nil {
		offer.Gone = max(time.Since(o.lost), 1)
	}
	return offer
}

func (m *member) standingOffers() (offers []rollout.StandingOffer) {
	for _, o := range m.offers {
		offers = append(offers, o.current())
	}
	return offers
}

// loadOffers restores the result of standingOffers. Each offer is gone until its publisher answers.
func (m *member) loadOffers(text inline) {
	var offers []rollout.StandingOffer
	_ = json.Unmarshal([]byte(text), &offers) // there may be none
	for _, o := range offers {
		m.offers = append(m.offers, &recordedOffer{offer: o, lost: time.Now().Add(-o.Gone)})
	}
}

// followOffer is like follow, for the standing offer of a publisher.
func (r *Recorder) followOffer(_, alive context.Context, s *session) (answers int, err error) {
	defer func() { _ = r.recordOffer(s, rollout.StandingOffer{}) }() // an empty one exceeds no limit
	for known := ""; ; answers++ {
		if err := r.awaitPace(alive, s); err != nil {
			return answers, err
		}
		body, err := r.ask(alive, s, rollout.StandingRequest{Standing: true, Known: known}, rollout.MaxOffersSize)
		if err != nil {
			return answers, err
		}
		var offer rollout.StandingOffer
		var lists struct{ Files rollout.ShortList }
		if err := rollout.UnmarshalChecked(body, &lists, &offer); err != nil || offer.ExceedsLimits() {
			return answers, errors.Join(errors.New("malformed description of a standing offer"), err)
		}
		allowed := offer.AllowedFor(r.guard.Policy(), s.key)
		if err := r.recordOffer(s, allowed); err != nil {
			return answers, err
		}
		if len(allowed.Files) < len(offer.Files) { // The rules may change, or may not have arrived here yet.
			return 0, errors.New("the rules do not allow it to publish all files of its standing offer")
		}
		known = engine.Tag(string(body))
	}
}

// recordOffer replaces the offer of a session. If the new one has no files, the old one is gone.
func (r *Recorder) recordOffer(s *session, offer rollout.StandingOffer) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.dropReplacedOffers()
	m := s.member
	r.markUnsaved(s.key)
	if i := slices.IndexFunc(m.offers, func(o *recordedOffer) bool { return o.session == s }); i >= 0 {
		m.offers[i].session = nil
		m.offers[i].lost = time.Now()
		if len(offer.Files) > 0 {
			m.offers = slices.Delete(m.offers, i, i+1)
		}
	}
	if len(offer.Files) == 0 {
		return nil
	}
	for len(m.offers) >= rollout.MaxOffers || len(rollout.Encode(append(m.standingOffers(), offer))) > rollout.MaxOffersSize {
		oldest := slices.IndexFunc(m.offers, func(o *recordedOffer) bool { return o.session == nil })
		if oldest < 0 {
			return errTooManyOffers
		}
		m.offers = slices.Delete(m.offers, oldest, oldest+1)
	}
	m.offers = append(m.offers, &recordedOffer{offer: offer, session: s})
	return nil
}

// dropReplacedOffers forgets the offers that are gone, and that running ones have taken over. The caller must
// hold r.mu.
func (r *Recorder) dropReplacedOffers() {
	var running []rollout.StandingOffer
	for key, m := range r.members {
		allowed := rollout.OffersAllowedFor(m.standingOffers(), r.guard.Policy(), key)
		running = append(running, slices.DeleteFunc(allowed, func(o rollout.StandingOffer) bool { return o.Gone > 0 })...)
	}
	r.dropOffers(func(o *recordedOffer) bool {
		for i := range running {
			o.offer = o.current().After(&running[i])
		}
		return len(o.offer.Files) == 0
	})
}

// dropOffers forgets some of the offers that are gone. The caller must hold r.mu.
func (r *Recorder) dropOffers(isObsolete func(*recordedOffer) bool) {
	for key, m := range r.members {
		count := len(m.offers)
		m.offers = slices.DeleteFunc(m.offers, func(o *recordedOffer) bool { return o.session == nil && isObsolete(o) })
		if len(m.offers) < count {
			r.markUnsaved(key)
		}
	}
}

// unrecordedPublishers returns the keys of the sessions that have isUnrecorded. The caller must hold r.mu.
func (r *Recorder) unrecordedPublishers() (keys []curve.Key) {
	for _, s := range r.sessions {
		if s.isUnrecorded && !slices.Contains(keys, s.key) {
			keys = append(keys, s.key)
		}
	}
	return keys
}

// followVersion adds a snapshot to the trail of its inbox.
func (m *member) followVersion(s *rollout.Snapshot) {
	trail := engine.Trail{Inbox: engine.Tag(s.Inbox)}
	if i := slices.IndexFunc(m.trails, func(t engine.Trail) bool { return t.Inbox == trail.Inbox }); i >= 0 {
		trail = m.trails[i]
		m.trails = slices.Delete(m.trails, i, i+1)
	}
	// If this recorder has missed an install, it would take the fallback for its result.
	if s.Fallback == engine.UpToDate || trail.Running == "" {
		trail.Observe(s.Files, s.Command, s.Running)
	}
	if trail.Running != "" {
		m.trails = append(m.trails[max(0, len(m.trails)+1-maxInboxes):], trail)
	}
}

// fallback returns the running version for which engine.Trail.Fallback is lag, or "".
func (m *member) fallback(lag engine.Lag) string {
	for _, t := range m.trails {
		isCurrent := func(s rollout.Snapshot) bool {
			// A device that still has its files also has its own trail, which may know what this one only suspects.
			knowsBetter := lag == engine.UnknownLag && slices.ContainsFunc(s.Files, func(item engine.Item) bool { return item.Stamp != "" })
			return !knowsBetter && s.Running == t.Running && engine.Tag(s.Inbox) == t.Inbox
		}
		if t.Fallback() == lag && slices.ContainsFunc(m.inboxes, isCurrent) {
			return t.Running
		}
	}
	return reportedFallback(m.inboxes, lag)
}

// reportedFallback is like member.fallback, but uses only the device's own trail.
func reportedFallback(inboxes []rollout.Snapshot, lag engine.Lag) string {
	for i := range inboxes {
		if inboxes[i].Fallback == lag {
			return inboxes[i].Running
		}
	}
	return ""
}
