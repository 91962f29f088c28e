package node

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

// A peer can keep the queue filled with answers to its PINGs. Those must not keep whispers in memory
// that have been written and acknowledged.
func TestQueuedControlMessagesKeepNoWhispers(t *testing.T) {
	const pings, size = 50, 1 << 20
	e, id := engineWithPeer(t, 4, Limits{}, 1)
	p := e.peers.get(id)
	b := p.mailbox
	var fx Effects
	for range 20 {
		fx.Reset()
		if err := e.Do(0, &WhisperTo{Peer: id, Content: [][]byte{make([]byte, size)}}, &fx); err != nil {
			t.Fatal(err)
		}
		written := &Wrote{Link: b.link, Msgs: b.queue.msgs, Bytes: b.queue.bytes}
		for range pings {
			e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{{Kind: zre.KindPing, Seq: p.recv.lastSeq + 1}}}, &fx)
		}
		p.acknowledged(0, b.ledger.sent, e.cfg) // early, which must not free what the connection needs
		if b.ledger.kept.Size() < size {
			t.Fatal("a queued whisper was freed")
		}
		e.Step(0, written, &fx)
	}
	if b.queue.msgs != pings || b.ledger.kept != nil {
		t.Errorf("%d bytes are kept for %d queued answers", b.ledger.kept.Size(), b.queue.msgs)
	}
}
