package node

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// sessionInfo is the value of the header X-ZYRE-SESSION, by which two nodes of this library
// resume a session over a new connection. Other implementations never receive it.
//
// Each direction has a random token, generated for the HELLO that started it. A peer without the
// token cannot resume the session: it can only send a new HELLO, which starts another one.
type sessionInfo struct {
	token     uint64 // identifies the direction from sender to receiver
	mailbox   Link   // the sender's mailbox that carries it
	peerToken uint64 // identifies the opposite direction; 0 before the receiver's HELLO
	received  int64  // whispers and shouts that the sender has read in the opposite direction

	// The fields below are set if the HELLO asks to resume: how many whispers and shouts the sender
	// had sent before, how many of the last ones follow again, and whether the sender is still waiting
	// for an answer, so that the receiver's mailbox may be broken too.
	resumes      bool
	sent, resent int64
	unanswered   int // 0 or 1
}

func (t *sessionInfo) header() zre.Header {
	s := fmt.Sprintf("%x,%d,%x,%d", t.token, t.mailbox, t.peerToken, t.received)
	if t.resumes {
		s += fmt.Sprintf(",%d,%d,%d", t.sent, t.resent, t.unanswered)
	}
	return zre.Header{Name: sessionHeader, Value: s}
}

// longestSessionInfo has the longest text of all.
var longestSessionInfo = sessionInfo{1<<64 - 1, 1<<64 - 1, 1<<64 - 1, 1<<63 - 1, true, 1<<63 - 1, 1<<63 - 1, 1}

// parseSessionInfo returns the session information in a HELLO. It returns the zero value if there
// is no header, or if the header is not one that this library would send.
func parseSessionInfo(h *zre.Hello) (t sessionInfo) {
	text, _ := h.Headers.Get(sessionHeader)
	words := strings.Split(text, ",")
	if len(words) != 4 && len(words) != 7 {
		return sessionInfo{}
	}
	var n [7]uint64
	for i, w := range words {
		base := 10
		if i == 0 || i == 2 {
			base = 16
		}
		var err error
		if n[i], err = strconv.ParseUint(w, base, 64); err != nil || base == 10 && n[i] > 1<<62 {
			return sessionInfo{}
		}
	}
	t = sessionInfo{n[0], Link(n[1]), n[2], int64(n[3]), len(words) == 7, int64(n[4]), int64(n[5]), int(n[6])}
	if t.token == 0 || t.resent > t.sent || t.resumes && t.peerToken == 0 {
		return sessionInfo{}
	}
	return t
}

// shownHeaders returns the headers of a HELLO that the application sees, without those for
// this library alone. It does not change h.
func shownHeaders(h zre.Headers) zre.Headers {
	internal := func(h zre.Header) bool { return h.Name == sessionHeader || h.Name == limitsHeader }
	if !slices.ContainsFunc(h, internal) {
		return h
	}
	return slices.DeleteFunc(slices.Clone(h), internal)
}

// newTokenSource returns the source of a node's session tokens. They are as hard to guess as
// Config.Seed.
func newTokenSource(cfg *Config) *rand.ChaCha8 {
	var seed [32]byte
	binary.BigEndian.PutUint64(seed[:], cfg.Seed)
	copy(seed[8:], cfg.ID[:])
	return rand.NewChaCha8(seed)
}

// sessionInfo returns the session information for the next HELLO to p.
func (e *Engine) sessionInfo(p *peer) *sessionInfo {
	t := &sessionInfo{token: p.mailbox.ledger.token, mailbox: p.mailbox.link}
	if p.recv.token != 0 {
		t.peerToken = p.recv.token
		t.received = p.recv.received
	}
	return t
}
