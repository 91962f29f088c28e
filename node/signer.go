package node

import (
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// useToken sets the token that authenticates p's preambles: that of its last HELLO. Unlike
// recvState.token, that includes a HELLO whose request to resume was declined, because its sender
// may have to open a reverse connection before it can learn of that.
func (p *peer) useToken(token uint64) {
	if x := p.path.extra; x != nil && token != p.path.preambleToken {
		x.replayWindow = preamble.Window{} // preambles of the old token no longer verify
	}
	p.path.preambleToken = token
}

// SignPreamble completes a preamble for the peer to: it sets From, Counter and MAC. It reports
// false if this node has no session with that peer.
func (e *Engine) SignPreamble(to zre.ID, m *Preamble) bool {
	p := e.peers.get(to)
	if p == nil || p.token == 0 {
		return false
	}
	e.preambleCounter++
	m.From = e.cfg.ID
	m.Counter = e.preambleCounter
	m.Sign(p.token)
	return true
}

// VerifyPreamble reports whether m was signed by the peer m.From, and is not a replay.
func (e *Engine) VerifyPreamble(m *Preamble) bool {
	p := e.peers.get(m.From)
	if p == nil {
		return false
	}
	return p.path.preambleToken != 0 && m.SignedWith(p.path.preambleToken) && p.extra().replayWindow.Accept(m.Counter)
}
