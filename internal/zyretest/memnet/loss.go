package memnet

import "time"

// MaxLossDelay is the longest time by which a Loss delays one packet.
const MaxLossDelay = 7 * time.Second

const (
	synRetransmit = time.Second // the first timeout of a connection that has no round trip yet
	// lostAgain is the probability that a retransmission is lost too. It is high, because a radio loses
	// packets in bursts.
	lostAgain = 0.5
)

// A Loss is random packet loss between all hosts. Unlike Link.Loss, it makes TCP back off exponentially.
// A lost segment, SYN or FIN arrives up to MaxLossDelay late, and holds up only what follows it in its
// direction of its connection. The bytes that a program writes at one instant count as one segment.
type Loss struct {
	// TCP is the share of segments, SYNs, FINs and resets that are late. Half of the late resets that hosts
	// send never arrive, and the peer gets another when it next sends.
	TCP float64
	// Datagrams is the share of datagrams that each receiver misses.
	Datagrams float64
}

// SetLoss sets the loss of the packets that are sent from now on. Heal does not change it.
func (n *Net) SetLoss(l Loss) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.loss = l
}

// A packetKind separates the random fates of the packets that one flow sends at the same instant.
type packetKind int

const (
	synPacket packetKind = iota + 1
	synAckPacket
	ackPacket // the last of the handshake
	dataPacket
	finPacket
	resetPacket
	datagramPacket
)

// lossDelay returns the time that retransmissions add to a packet of a flow that is sent now.
func (h *Host) lossDelay(to *Host, flow int, kind packetKind) (delay time.Duration) {
	if h.net.loss.TCP == 0 || h == to {
		return 0
	}
	timeout := minRetransmit
	if kind == synPacket || kind == synAckPacket {
		timeout = synRetransmit
	}
	x := h.net.draw(h.index, to.index, flow, int(kind))
	for share := h.net.loss.TCP; x < share && delay < MaxLossDelay; share *= lostAgain {
		delay += timeout
		timeout *= 2
	}
	return min(delay, MaxLossDelay)
}

// resetFate returns how late a reset that c sends now arrives, and whether it arrives at all.
func (c *conn) resetFate() (delay time.Duration, arrives bool) {
	delay = c.host.lossDelay(c.peer.host, c.flow, resetPacket)
	return delay, delay == 0 || c.net.draw(c.flow, int(resetPacket)) < 0.5
}

// losesDatagram reports whether a datagram of a flow that is sent now is lost, to a Link or to a Loss.
func (h *Host) losesDatagram(to *Host, flow int) bool {
	isLost := h != to && h.net.draw(h.index, to.index, flow, int(datagramPacket)) < h.net.loss.Datagrams
	return isLost || h.loses(to, flow)
}
