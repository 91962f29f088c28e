package tester

import (
	"time"

	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/zre"
)

// checkForeignAbort fails the run if one of our nodes made another implementation abort,
// or sent it a message that it does not know.
func (h *host) checkForeignAbort() {
	f, ok := h.protocol.(*foreign)
	if !ok {
		return
	}
	if o := h.ours(f.strayVoter); o != nil {
		h.fail("votes", o, "%s doesn't support elections but was sent a vote", h.spec.Kind)
	}
	f.strayVoter = (zre.ID{})
	if f.crash == "" {
		return
	}
	if o := h.ours(f.crashBy); o != nil {
		h.fail("abort", o, "%s would abort: %s", h.spec.Kind, f.crash)
	}
	f.crash = ""
	h.at(h.now, h, func() {
		h.die(history.Crashed, "crash")
		h.at(h.now.Add(time.Second), nil, func() { h.start() })
	})
}

// checkTakeover fails the run if c is about to replace a working connection of our node in the inbox of another
// implementation, which would discard what it has not read.
func (c *conn) checkTakeover() {
	if c.to.engine != nil || c.from.engine == nil || !c.from.watch.peerVisible(c.toID) {
		return
	}
	for _, old := range c.to.conns {
		isOpen := old.in != 0 && old.fromOpen && old.toOpen && !old.dead && !old.silentlyDead
		hasSameEnds := old.from == c.from && old.to == c.to && old.fromAddr == c.fromAddr && old.toAddr == c.toAddr
		if isOpen && hasSameEnds {
			c.fail("takeover", c.from, "%s replaces %s to a %s node, although that works", c.out, old.out, c.to.spec.Kind)
		}
	}
}

// ours returns the host that runs our engine with that ID, or nil.
func (w *World) ours(id zre.ID) *host {
	for _, h := range w.hosts {
		if h.id == id && h.engine != nil {
			return h
		}
	}
	return nil
}
