package zyre

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/mono"
	"github.com/zyremesh/go-zyre/internal/topic"
	"github.com/zyremesh/go-zyre/node"
)

// noEpoch stands for no publication.
const noEpoch = topic.NoEpoch

// lateAnswerTimeout is how long Flush waits for the filters of a member that has received the request late.
const lateAnswerTimeout = 5 * time.Second

// A filterRequest lets Flush tell two kinds of overdue members apart. One that has received the request for
// its filters, and ignores it, is not a subscriber. One that is unreachable may be.
type filterRequest struct {
	mark    *node.Mark // nil once the member has confirmed the request
	waitEnd mono.Time  // Flush waits for an answer at least until then
}

// startEpoch implements topicHooks.startEpoch.
func (t *topicDriver) startEpoch() uint64 {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.engine.StartEpoch()
}

// holds implements topicHooks.holds.
func (t *topicDriver) holds(now mono.Time, f *flushCall, unconfirmed func(node.Link) int) (isHolding bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	var losses []*loss
	t.engine.Backlogs(func(b topic.Backlog) {
		if b.Epoch >= f.epoch {
			return
		}
		if !b.IsAwaited && t.n.mu.engine.HasStoppedReading(now, b.Peer, f.since) {
			losses = append(losses, &loss{name: b.Name})
			return
		}
		t.confirmRequest(now, b, unconfirmed)
		isHolding = isHolding || !t.ignoresRequest(now, b)
	})
	if !isHolding {
		f.losses = append(f.losses, losses...)
	}
	return isHolding
}

// confirmRequest finds out whether an awaited member has received the request for its filters. The caller must
// hold Node.mu, and perform the effects.
func (t *topicDriver) confirmRequest(now mono.Time, b topic.Backlog, unconfirmed func(node.Link) int) {
	r := t.requests[b.Peer]
	if !b.IsAwaited || r == nil || r.mark == nil {
		return
	}
	if isDecided, _ := t.n.mu.engine.Confirm(now, r.mark, unconfirmed, &t.n.mu.fx); isDecided {
		r.mark = nil
	} else {
		r.waitEnd = now.Add(lateAnswerTimeout)
	}
}

// pending implements topicHooks.pending.
func (t *topicDriver) pending(now mono.Time) (list []hooks.Pending) {
	t.mu.Lock()
	for _, b := range t.engine.Awaited() {
		t.confirmRequest(now, b, nil)
		list = append(list, hooks.Pending{
			Kind: hooks.PendingFilters, ID: b.Peer, HasHello: true, Name: b.Name, HasRefused: t.ignoresRequest(now, b),
		})
	}
	t.mu.Unlock() // The effects may cause events, which the driver observes.
	if len(list) > 0 {
		t.n.perform()
		t.n.mu.alarm.Set(now, t.n.mu.engine.Next())
	}
	return list
}

// ignoresRequest reports whether a member could have sent its filters, and has not. The caller must hold Node.mu.
func (t *topicDriver) ignoresRequest(now mono.Time, b topic.Backlog) bool {
	r := t.requests[b.Peer]
	if !b.IsOverdue || r == nil {
		return b.IsOverdue
	}
	isUndelivered := r.mark != nil && r.mark.IsLost()
	return !isUndelivered && now >= r.waitEnd
}

// noteSent tells the calls of Flush that the node has accepted w. The caller must hold Node.mu.
func (t *topicDriver) noteSent(w *topic.Whisper) {
	n := t.n
	switch {
	case w.Kind == topic.Watch:
		t.requests[w.To] = &filterRequest{mark: n.mu.engine.MarkWhisper(n.clock.now(), w.To)}
	case w.Kind == topic.Gap:
		n.mu.flushes.noteLoss(w.To, w.Name(), w.Epoch)
	case w.Messages > 0:
		for _, f := range n.mu.flushes.calls {
			if w.Epoch < f.epoch {
				f.marks = append(f.marks, n.mu.engine.MarkWhisper(n.clock.now(), w.To))
			}
		}
	}
}

// unsentEpoch returns the epoch of the oldest publication that a peer misses if its backlog is dropped now.
// The caller must hold Node.mu and mu.
func (t *topicDriver) unsentEpoch(b topic.Backlog) uint64 {
	if t.ignoresRequest(t.n.clock.now(), b) {
		return noEpoch
	}
	return b.Epoch
}

// abandon implements topicHooks.abandon.
func (t *topicDriver) abandon() {
	t.mu.Lock()
	defer t.mu.Unlock()
	var backlogs []topic.Backlog
	t.engine.Backlogs(func(b topic.Backlog) { backlogs = append(backlogs, b) })
	for _, b := range backlogs {
		if epoch := t.unsentEpoch(b); epoch != noEpoch {
			t.n.mu.flushes.noteLoss(b.Peer, b.Name, epoch)
		}
		lost, _ := t.engine.Exited(b.Peer)
		if !b.IsOverdue {
			t.counts.lost += uint64(lost)
			t.n.mu.topics.abandoned = append(t.n.mu.topics.abandoned, b.Name)
		}
	}
}
