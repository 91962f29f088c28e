package tester

import (
	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/zre"
)

// isLossless reports whether both ends of c acknowledge and resend messages.
func (c *conn) isLossless() bool { return c.from.spec.Kind == Ours && c.to.spec.Kind == Ours }

// sendReport sends an acknowledgment against the direction of c's messages. Reports are small, so the
// network accepts each immediately.
func (c *conn) sendReport(m zre.Msg) {
	c.at(c.now, c.to, func() {
		if c.toOpen {
			c.to.step(&node.Wrote{Link: c.in, Msgs: 1, Bytes: zre.HeadSize(&m)})
		}
	})
	c.lastReport = max(c.lastReport, c.now.Add(between(c.rng, c.sc.Air.Delay[0], c.sc.Air.Delay[1])))
	c.at(c.lastReport, c.from, func() { c.deliverReport(m) })
}

// deliverReport gives the sender a report, once the network lets it pass.
func (c *conn) deliverReport(m zre.Msg) {
	hasMoved := c.from.addr != c.fromAddr || c.to.addr != c.toAddr
	until := max(c.blockedUntil[c.to.n][c.from.n], c.stalledUntil)
	switch {
	case c.dead, c.silentlyDead, !c.fromOpen, hasMoved:
	case until > c.now:
		c.at(until, c.from, func() { c.deliverReport(m) })
	default:
		c.from.step(&node.Read{Link: c.out, Msgs: []zre.Msg{m}})
	}
}
