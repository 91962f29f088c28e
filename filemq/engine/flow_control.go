package engine

import (
	"math"
	"strconv"
	"time"

	"github.com/zyremesh/go-zyre/filemq/internal/wire"
	"github.com/zyremesh/go-zyre/internal/base/mono"
)

// After a client is killed, the server must resend whatever the inbox had not stored. A client
// therefore sets an initial window with the X-CREDIT option, and grants more credit as it stores
// data, in NOMs numbered from 1. The huge first NOM, which C servers need, is unnumbered, and a
// server that supports X-CREDIT ignores it.

// flowControl limits how far ahead of the inbox the server of one connection may be.
// Numbers are bytes of content.
type flowControl struct {
	windowed bool  // the server may support X-CREDIT: it is not a C server
	window   int64 // how far the server may be ahead
	received int64 // bytes that have arrived
	granted  int64 // total bytes that the server may send
	noms     uint64

	grantedAt   mono.Time // when credit was granted to a server that had too little; mono.Never if it had enough
	slowAnswers int       // consecutive slow responses to such grants; -1 after a fast one

	askedAt   mono.Time     // when OHAI or the last ICANHAZ was sent
	rtt       time.Duration // the shortest round-trip time of those requests
	roundAt   mono.Time     // start of the current throughput measurement
	roundFrom int64         // value of received at roundAt
}

const (
	// The window is a fraction of the bytes received, because up to one window is sent twice after
	// a kill. It is 2% up to midWindow bytes, which soon allows full throughput, and then 1% up to
	// maxWindow. Only a high-latency connection needs more.
	midWindow = 1 << 20
	maxWindow = 8 << 20
	// slowAnswer is the latency at which a response counts as slow. The window then doubles
	// whenever the server waits for credit, up to slowWindow bytes.
	slowAnswer = 2 * time.Millisecond
	slowWindow = 16 << 20
	// With a round-trip time of at least highRTT, the window covers the data of highRTTRounds round
	// trips.
	highRTT       = 10 * time.Millisecond
	highRTTRounds = 4
)

func newFlowControl(window int) flowControl {
	return flowControl{window: int64(window), granted: int64(window), grantedAt: mono.Never}
}

// creditThreshold returns the credit that a server waits for before it sends, because small
// chunks cost as much as large ones.
func creditThreshold(window int64) int64 { return max(window/4, 1) }

// arrived counts bytes of content.
func (p *flowControl) arrived(now mono.Time, n int) {
	p.received += int64(n)
	p.adaptWindow(now)
	if p.grantedAt == mono.Never || n == 0 {
		return
	}
	switch {
	case now.Sub(p.grantedAt) < slowAnswer:
		p.slowAnswers = -1
	case p.slowAnswers >= 0:
		// A few slow responses may be noise.
		if p.slowAnswers++; p.slowAnswers > 3 {
			p.window = max(p.window, min(2*p.window, slowWindow))
		}
	}
	p.grantedAt = mono.Never
}

// adaptWindow widens the window for a high-latency server, at most once per round trip.
func (p *flowControl) adaptWindow(now mono.Time) {
	elapsed := now.Sub(p.roundAt)
	if p.rtt < highRTT || elapsed < p.rtt {
		return
	}
	perRound := float64(p.received-p.roundFrom) * float64(p.rtt) / float64(elapsed)
	p.window = max(p.window, int64(min(highRTTRounds*perRound, slowWindow)))
	p.roundAt = now
	p.roundFrom = p.received
}

// Ahead returns how many bytes would be sent again if the client were killed now.
func (c *Client) Ahead() int64 {
	if !c.server.flow.windowed {
		return math.MaxInt64
	}
	return c.server.flow.window
}

// creditDue returns how much credit to grant when everything but the last left bytes is
// stored.
func (p *flowControl) creditDue(left int64) int64 {
	p.window = max(p.window, min(p.received/50, midWindow), min(p.received/100, maxWindow))
	return p.received - left + p.window - p.granted
}

// stored grants credit for stored bytes.
func (c *Client) stored(now mono.Time, left int64, fx *Effects) {
	p := &c.server.flow
	if c.server.state != open || !p.windowed {
		return
	}
	if due := p.creditDue(left); due > 0 && due >= p.window/2 {
		if p.granted-p.received < creditThreshold(int64(c.cfg.Limits.Window)) {
			p.grantedAt = now
		}
		c.sendCredit(now, due, fx)
	}
}

func (c *Client) sendCredit(now mono.Time, credit int64, fx *Effects) {
	p := &c.server.flow
	p.noms++
	p.granted += credit
	c.send(now, wire.Msg{Kind: wire.NOM, Credit: uint64(credit), Sequence: p.noms}, fx)
}

// applyCredit makes a server follow the X-CREDIT of its client.
func (s *Server) applyCredit(c *client, m *wire.Msg) {
	value, _ := m.Options.Get(optionCredit)
	n, err := strconv.ParseInt(short(value), 10, 64)
	if err != nil || n <= 0 || c.minCredit > 0 {
		return
	}
	c.credit = min(uint64(n), s.cfg.Limits.Credit)
	c.minCredit = creditThreshold(int64(c.credit))
}

// chunk returns how many of the left bytes of a file to send next, or 0 to wait for more
// credit.
func (s *Server) chunk(c *client, left int64) int {
	n, credit := min(left, int64(s.cfg.Limits.Chunk)), int64(min(c.credit, MaxChunk))
	if c.minCredit > 0 {
		if credit < min(n, c.minCredit) {
			return 0
		}
		// This lets the client store one half while the other half is in transit.
		n = min(n, max(credit/2, c.minCredit))
	}
	return int(min(n, credit))
}
