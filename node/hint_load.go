package node

import "github.com/zyremesh/go-zyre/internal/base/mono"

// hintLoad is the state machine that limits the peers that are known only by hints, and their dials. It
// caches its counts: counting scans all peers, which a burst of hints must not cause for each hint.
type hintLoad struct {
	limit     int       // how many such peers there may be
	countedAt mono.Time // when peers and dials were last counted
	peers     int       // the number of such peers at countedAt
	dials     int       // their dials in progress at countedAt, plus those started since
	fullUntil mono.Time // until then, no further such peer is added
}

func newHintLoad(cfg *Config) hintLoad {
	return hintLoad{limit: max(1, cfg.Limits.Peers/2), countedAt: longAgo}
}

// recount updates the counts, at most once per instant.
func (h *hintLoad) recount(now mono.Time, all []*peer) {
	if h.countedAt == now {
		return
	}
	h.countedAt = now
	h.dials = 0
	h.peers = 0
	for _, p := range all {
		if !p.hintOnly() {
			continue
		}
		h.peers++
		if p.mailbox != nil && !p.mailbox.open {
			h.dials++
		}
	}
}

// isFull reports whether admit has just found no room.
func (h *hintLoad) isFull(now mono.Time) bool { return now < h.fullUntil }

// admit reports whether there is room for another such peer, once the caller has removed evicted, unless
// that is nil. It evicts the oldest of those that did not answer the last dial. False hints therefore block
// valid ones only until their dials have failed.
func (h *hintLoad) admit(now mono.Time, peers []*peer) (evicted *peer, ok bool) {
	if h.isFull(now) {
		return nil, false
	}
	count := 0
	for _, p := range peers {
		if !p.hintOnly() {
			continue
		}
		count++
		hasFailed := p.mailbox == nil && p.dial.failure != nil
		isOldest := evicted == nil || p.addrs.hints[0].at < evicted.addrs.hints[0].at
		if hasFailed && isOldest {
			evicted = p
		}
	}
	if count < h.limit {
		return nil, true
	}
	if evicted == nil {
		h.fullUntil = now.Add(hintDialDelay)
	}
	return evicted, evicted != nil
}

// mayDial limits the concurrent dials to peers that are known only by hints: false hints must
// not trigger a thousand concurrent dials. If it reports false, it has postponed the dial of p.
func (h *hintLoad) mayDial(now mono.Time, p *peer, peers []*peer) bool {
	if !p.hintOnly() {
		return true
	}
	h.recount(now, peers)
	if h.dials >= maxHintDials {
		p.dial.nextAt = now.Add(hintDialDelay)
		return false
	}
	return true
}

// countDial records that a dial of p starts.
func (h *hintLoad) countDial(p *peer) {
	if p.hintOnly() {
		h.dials++
	}
}

// retryAt returns when to dial a peer again that could not be reached.
func (h *hintLoad) retryAt(now mono.Time, p *peer) mono.Time {
	if !p.hintOnly() || h.peers <= manyHints {
		return now.Add(p.dial.backoff)
	}
	at := now.Add(manyHintsBackoff)
	return at - at%mono.Time(hintDialDelay)
}
