package topic

import (
	"container/list"

	"github.com/zyremesh/go-zyre/zre"
)

const (
	// firstRoom is how many bytes of values a member is sent before the node has reported its window.
	firstRoom = 16 << 10
	// maxQueuedValues limits the bytes of values in an outbox, where they can no longer be replaced.
	maxQueuedValues = outboxSize / 2
	// maxWaiting limits the topics that wait for one member, most of which have then been cleared.
	maxWaiting = 3 * MaxRetained
)

// waitingValues lists the topics whose current value a member has yet to be sent, because its link has
// had no room. It contains no payloads, so a newer value replaces an older one at no cost.
type waitingValues struct {
	order   list.List // contains *waitingValue, oldest first
	byTopic map[string]*list.Element

	room       int  // bytes of values that the link takes without delay
	unreported int  // paced bytes that the node has accepted since the last call of Pace
	isPaced    bool // the member is in Engine.paced
}

type waitingValue struct {
	topic string
	after uint64 // the subscriptions up to this serial number already have the value
	isNew bool   // the topic had no value before, so the member would not miss its removal
	epoch uint64 // in which the topic was listed
}

func (w *waitingValues) len() int { return len(w.byTopic) }

func (w *waitingValues) get(topic string) *waitingValue {
	if element := w.byTopic[topic]; element != nil {
		return element.Value.(*waitingValue)
	}
	return nil
}

// add lists v. A topic that is already listed keeps its place.
func (w *waitingValues) add(v waitingValue) {
	if old := w.get(v.topic); old != nil {
		old.after = min(old.after, v.after)
		return
	}
	if w.byTopic == nil {
		w.byTopic = map[string]*list.Element{}
	}
	w.byTopic[v.topic] = w.order.PushBack(new(v))
}

func (w *waitingValues) remove(topic string) {
	w.order.Remove(w.byTopic[topic])
	delete(w.byTopic, topic)
	if len(w.byTopic) == 0 {
		w.byTopic = nil // a map never shrinks
	}
}

// keep removes the topics for which isWanted returns false.
func (w *waitingValues) keep(isWanted func(topic string) bool) {
	for element := w.order.Front(); element != nil; {
		topic := element.Value.(*waitingValue).topic
		element = element.Next()
		if !isWanted(topic) {
			w.remove(topic)
		}
	}
}

// letWait lists v for p. A member that takes no values, and unsubscribes before each clear, would collect
// topics forever. So at maxWaiting, it loses the clears.
func (e *Engine) letWait(p *peer, v waitingValue) {
	if p.waiting.len() >= maxWaiting {
		p.waiting.keep(func(topic string) bool { return e.values.get(topic) != nil })
		p.droppedClears += maxWaiting - p.waiting.len()
	}
	v.epoch = e.epoch
	p.waiting.add(v)
}

func (e *Engine) hasRoomForValue(p *peer) bool {
	return p.waiting.room > 0 && p.outbox.total.valueBytes < maxQueuedValues && !e.isFull(p)
}

// valueChanged sends p a value that was just published, or lets it wait. isNew is true if the topic had
// no value.
func (e *Engine) valueChanged(p *peer, m *Message, isNew bool) {
	w := &p.waiting
	if w.len() == 0 && e.hasRoomForValue(p) {
		e.queueValue(p, m, 0, e.epoch)
		return
	}
	if w.len() == 0 {
		e.markUnsent(p)
	}
	e.letWait(p, waitingValue{topic: m.Topic, isNew: isNew})
	// Otherwise, a program that keeps creating and clearing topics would make the list grow without limit.
	if len(m.Payload) == 0 && w.len() > MaxRetained && w.get(m.Topic).isNew {
		w.remove(m.Topic)
	}
}

// queueValue appends a value to the outbox of p, for its subscriptions with a serial number above after.
func (e *Engine) queueValue(p *peer, m *Message, after, epoch uint64) {
	if served, isPending := p.requests.serve(m.Topic, p.isAwaited); isPending {
		after = min(after, served)
	}
	if p.isAwaited {
		p.requests.forgetRemoved(&e.values)
	}
	if !p.refuses(m) {
		p.waiting.room -= m.recordSize()
	}
	e.queue(p, m, label{class: classValue, after: after, epoch: epoch})
}

// sendWaiting moves the current value of a waiting topic to the outbox of p.
func (e *Engine) sendWaiting(p *peer, v *waitingValue) {
	p.waiting.remove(v.topic)
	m := e.values.get(v.topic)
	if m == nil {
		m = &Message{Topic: v.topic, Retained: true} // it has been cleared
	}
	e.queueValue(p, m, v.after, v.epoch)
}

// queueAfterValue queues an ordinary message, after the value of its topic if p still needs that.
func (e *Engine) queueAfterValue(p *peer, m *Message) {
	value := e.values.get(m.Topic)
	if v := p.waiting.get(m.Topic); v != nil {
		e.sendWaiting(p, v)
	} else if value != nil && p.requests.mayNeed(m.Topic, p.isAwaited) {
		e.queueValue(p, value, p.requests.latest, e.epoch)
	}
	l := label{epoch: e.epoch}
	if value != nil {
		l.class = classNewer
	}
	e.queue(p, m, l)
}

// releaseWaiting moves as many values to the outbox of p as its link has room for. They do not wait for
// a full outbox, which a stream of ordinary messages may keep full.
func (e *Engine) releaseWaiting(p *peer) {
	w := &p.waiting
	for w.len() > 0 && p.outbox.total.valueBytes < maxQueuedValues {
		if w.room <= 0 && !e.isClosing {
			e.markPaced(p)
			return
		}
		e.sendWaiting(p, w.order.Front().Value.(*waitingValue))
	}
}

func (e *Engine) markPaced(p *peer) {
	if !p.waiting.isPaced {
		p.waiting.isPaced = true
		e.paced = append(e.paced, p)
	}
}

// Pace updates how many bytes each link has room for. The driver calls it after it has sent what Outgoing
// returned. window works like node.Engine.Pace. The result is true if a waiting value, or a message for an
// overdue member, can now be sent.
func (e *Engine) Pace(window func(id zre.ID, sent int) (room int)) (hasOpened bool) {
	stalled := e.paced[:0]
	for _, p := range e.paced {
		w := &p.waiting
		p.linkRoom = window(p.id, w.unreported)
		w.room = p.linkRoom - p.outbox.total.valueBytes
		w.unreported = 0
		w.isPaced = (w.len() > 0 && w.room <= 0) || (p.awaitsLink() && p.linkRoom <= 0)
		if w.isPaced {
			stalled = append(stalled, p)
		}
		canSendValue := w.len() > 0 && w.room > 0
		canSendBatch := p.awaitsLink() && p.linkRoom > 0 && !p.isUnsent
		if canSendValue || canSendBatch {
			e.markUnsent(p)
			hasOpened = true
		}
	}
	clear(e.paced[len(stalled):])
	e.paced = stalled
	return hasOpened
}

// AwaitsWindow reports whether Pace has to be called again when a peer has sent a message.
func (e *Engine) AwaitsWindow() bool { return len(e.paced) > 0 }
