package topic

import (
	"math"

	"github.com/zyremesh/go-zyre/zre"
)

// Each call of Node.Flush starts an epoch. A message keeps the epoch in which it was published until the
// node accepts it, and no batch mixes epochs, so a call can wait for exactly the messages before it.

// NoEpoch stands for no message. It is later than every epoch.
const NoEpoch uint64 = math.MaxUint64

// StartEpoch returns a number that is above the epoch of every message so far, and not above any later one.
func (e *Engine) StartEpoch() uint64 {
	e.epoch++
	return e.epoch
}

// A Backlog describes the messages for one peer that the node has not accepted yet.
type Backlog struct {
	Peer      zre.ID
	Name      string
	Epoch     uint64 // when the oldest message was published; NoEpoch if there is none
	IsOverdue bool   // the peer should have sent its filters by now
}

// Backlogs calls f for each peer that has a backlog. f must not call the engine.
func (e *Engine) Backlogs(f func(Backlog)) {
	for _, p := range e.peers {
		if b := p.backlog(); b.Epoch != NoEpoch {
			f(b)
		}
	}
}

// Awaited returns the backlogs of the members whose filters this node needs and lacks, even if they are empty.
func (e *Engine) Awaited() (list []Backlog) {
	for _, p := range e.neededAnswers() {
		list = append(list, p.backlog())
	}
	return list
}

// Backlog returns the backlog of one peer.
func (e *Engine) Backlog(id zre.ID) Backlog {
	if i, found := e.findPeer(id); found {
		return e.peers[i].backlog()
	}
	return Backlog{Peer: id, Epoch: NoEpoch}
}

func (p *peer) backlog() Backlog {
	b := Backlog{Peer: p.id, Name: p.name, Epoch: NoEpoch, IsOverdue: p.isOverdue}
	o := &p.outbox
	for i := o.popped; i < len(o.batches); i++ {
		b.Epoch = min(b.Epoch, o.batches[i].label.epoch) // a value that has waited can follow newer messages
	}
	if o.open != nil {
		b.Epoch = min(b.Epoch, o.openLabel.epoch)
	}
	if first := p.waiting.order.Front(); first != nil {
		b.Epoch = min(b.Epoch, first.Value.(*waitingValue).epoch)
	}
	return b
}
