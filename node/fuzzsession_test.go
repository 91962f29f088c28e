package node

import (
	"fmt"

	"github.com/zyremesh/go-zyre/zre"
)

// ticket returns a session header for a HELLO: what the engine expects, almost that, or
// nonsense.
func (f *fuzzer) ticket(link Link) zre.Header {
	t := sessionInfo{token: uint64(1 + f.n(2)), mailbox: Link(f.n(4)), resumes: f.n(2) == 0, hearsNothing: f.n(2) == 1}
	if p := f.e.peers.get(f.ids[link]); p != nil {
		t.peerToken, t.received = 1, int64(f.n(8))
		if p.mailbox != nil {
			t.peerToken = p.token
		}
		t.sent = max(0, p.recv.received+int64(f.n(4))-1)
		t.resent = min(t.sent, int64(f.n(6)))
	}
	h := t.header()
	if f.n(20) == 0 {
		h.Value = h.Value[f.n(len(h.Value)):]
	}
	return h
}

// acknowledges turns m into a message of Engine.sendAck.
func (f *fuzzer) acknowledges(link Link, m *zre.Msg) {
	m.Kind, m.Group, m.Node = zre.KindLeader, sessionHeader, "1,2"
	if p := f.e.peers.get(f.ids[link]); p != nil && p.mailbox != nil {
		m.Node = fmt.Sprintf("%d,%d,%d", p.mailbox.link, f.n(4), f.n(8)-1)
	}
}
