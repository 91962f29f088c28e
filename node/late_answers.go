package node

import (
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// When many nodes start together, their dials wait for the CPU, and peers answer HELLO late. A reverse
// connection or a second HELLO for each of them would delay the others further, and the mesh might never
// catch up. So while peers keep connecting to this node, it waits longer for the remaining ones. A node
// behind a firewall gets no such connections, and does not wait.

const (
	// lateAnswerPerPeer limits that extra time for each known peer, and maxLateAnswer in total.
	lateAnswerPerPeer = 25 * time.Millisecond
	maxLateAnswer     = 5 * time.Second
	// Peers enter in bursts, so the mesh counts as busy for 1/busyShare of that limit after the last one.
	busyShare = 4
)

// noteEntered records that p has just entered.
func (t *peerTable) noteEntered(now mono.Time, p *peer) {
	if p.path.inbound == Direct {
		t.lastDirectEnterAt = now
	}
}

// allowForLateAnswer makes the timeouts of p, which has not entered, begin when the mesh stops being
// busy. Sessions with a leaf have their own allowance: see allowForCrowd.
func (e *Engine) allowForLateAnswer(p *peer) {
	if e.cfg.Leaf || p.profile.isLeaf {
		return
	}
	owesAnswer := p.canSend() // HELLO is the first message of a mailbox
	if !owesAnswer || len(e.peers.sorted) <= manyPeers {
		p.rtt.crowded = 0
		return
	}
	limit := min(time.Duration(len(e.peers.sorted))*lateAnswerPerPeer, maxLateAnswer)
	busyUntil := e.peers.lastDirectEnterAt.Add(limit / busyShare)
	p.rtt.crowded = min(max(busyUntil.Sub(p.hello.sentAt), 0), limit)
}
