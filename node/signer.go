package node

import (
	"github.com/zyremesh/go-zyre/internal/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// signer authenticates the preambles of a peer with the session token of its last HELLO. Unlike
// recvState.token, that includes a HELLO whose request to resume was declined: its sender may have
// to open a reverse connection before it can learn of that.
type signer struct {
	token  uint64
	window preamble.Window
}

// use sets the token. Preambles of earlier tokens no longer verify, so their counters are dropped.
func (s *signer) use(token uint64) {
	if token != s.token {
		*s = signer{token: token}
	}
}

// SignPreamble completes a preamble for the peer to: it sets From, Counter and MAC. It reports
// false if this node has no session with that peer.
func (e *Engine) SignPreamble(to zre.ID, m *preamble.Preamble) bool {
	p := e.peers.get(to)
	if p == nil || p.box == nil || p.box.token == 0 {
		return false
	}
	e.preambles++
	m.From = e.cfg.ID
	m.Counter = e.preambles
	m.Sign(p.box.token)
	return true
}

// VerifyPreamble reports whether the peer m.From has signed m, and m is not a replay.
func (e *Engine) VerifyPreamble(m *preamble.Preamble) bool {
	p := e.peers.get(m.From)
	if p == nil {
		return false
	}
	s := &p.path.signer
	return s.token != 0 && m.SignedWith(s.token) && s.window.Accept(m.Counter)
}
