package tester

import (
	"strings"

	"github.com/zyremesh/go-zyre/node"
	"github.com/zyremesh/go-zyre/tester/history"
)

// traceSend records a sent message in the syntax of the scripts.
func (h *host) traceSend(c *conn, s *node.Send) {
	_, text, _ := strings.Cut(s.String(), " ") // without "send"
	_, text, _ = strings.Cut(text, " ")        // and the link
	h.record(&history.Record{Kind: history.Wire, Node: h.id, Life: h.life, Peer: c.toID, Text: text})
}

// traceRead records the messages that a step reads.
func (h *host) traceRead(in node.Input) {
	read, ok := in.(*node.Read)
	if !ok || read.Link.Dialled() {
		return
	}
	peer := h.watch.reader
	for _, text := range strings.Split(in.String(), " | ")[1:] {
		h.record(&history.Record{Kind: history.Read, Node: h.id, Life: h.life, Peer: peer, Text: text})
	}
}
