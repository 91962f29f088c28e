package pathmtu

import (
	"context"
	"net"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

const (
	// maxInFlight is how many segments of a loss probe may be unacknowledged. So few cannot congest
	// even a slow link.
	maxInFlight = 2
	// minProbeInterval is the least time between two connections to a peer that refuses or closes them.
	minProbeInterval = time.Second
	// commandStart is the size of a greeting and the header of a command.
	commandStart = greetingSize + 9
)

// Loss counts the TCP segments that were sent to a peer.
type Loss struct {
	Sent int // including retransmissions
	Lost int // retransmissions that were needed; an estimate that errs on the low side
}

// sendCounters is the state of the sending side of a TCP socket.
type sendCounters struct {
	sent          int // including retransmissions
	retransmitted int
	duplicates    int // retransmissions that the peer's host has reported as needless
	inFlight      int
	// isRecovering is true while a retransmission is unacknowledged. It may turn out to be needless, or
	// the peer's host may be down.
	isRecovering bool
}

// lossSince returns the loss between two readings. On a path that delays or reorders packets, some reports
// of duplicates are late or ignored, so each one counts one and a half times.
func (c sendCounters) lossSince(before sendCounters) Loss {
	duplicates := c.duplicates - before.duplicates
	needless := duplicates + (duplicates+1)/2
	return Loss{Sent: c.sent - before.sent, Lost: max(0, c.retransmitted-before.retransmitted-needless)}
}

// MeasureLoss sends a small segment to peer at each interval until ctx is done, and counts those that
// are lost on the way there. Like Measure, it uses connections whose handshake never completes. The
// result is zero if the peer is relayed or cannot be dialed, or if the system has no such counters.
func MeasureLoss(ctx context.Context, node *zyre.Node, peer *zyre.Peer, interval time.Duration) (total Loss) {
	endpoint, err := zre.ParseEndpoint(peer.Endpoint)
	if err != nil || peer.Path == "relay" || !hasSendCounters {
		return total
	}
	p := newProber(node, peer, net.JoinHostPort(endpoint.Host, strconv.Itoa(int(endpoint.Port))))
	for ctx.Err() == nil {
		began := time.Now()
		round, cancel := context.WithTimeout(ctx, probeTimeout)
		if c, err := p.open(round); err == nil {
			loss := c.trickle(round, interval)
			total.Sent += loss.Sent
			total.Lost += loss.Lost
		}
		cancel()
		_ = clock.Sleep(ctx, minProbeInterval-time.Since(began)) // The loop checks ctx.
	}
	return total
}

// trickle sends a command one byte at a time until ctx is done, and closes the probe.
func (c *probe) trickle(ctx context.Context, interval time.Duration) (loss Loss) {
	defer c.close()
	socket := tunnel.Socket(c.conn)
	before, ok := readSendCounters(socket) // They include lost SYNs, which a firewall may have dropped.
	if !ok || c.conn.SetDeadline(time.Time{}) != nil {
		return loss
	}
	rest := payload(c.mechanism, maxPacket)
	for size := commandStart; len(rest) > 0 && clock.Sleep(ctx, interval) == nil; {
		now, ok := readSendCounters(socket)
		if !ok {
			break
		}
		if !now.isRecovering {
			loss = now.lossSince(before)
		}
		if now.inFlight >= maxInFlight {
			continue
		}
		if _, err := c.conn.Write(rest[:size]); err != nil {
			break
		}
		rest = rest[size:]
		size = 1
	}
	return loss
}
