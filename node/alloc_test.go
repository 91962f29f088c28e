//go:build !race

package node

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/zre"
)

// In the steady state the engine allocates nothing, whatever the number of peers.
func TestTheEngineAllocatesNothing(t *testing.T) {
	const peers = 50
	e, now := engineWithPeers(t, peers)
	var fx Effects
	p := e.peers.sorted[peers/2]
	content := [][]byte{make([]byte, 64)}
	whisper := &WhisperTo{Peer: p.id, Content: content}
	shout := &ShoutTo{Group: "G", Content: content}
	wrote, tick := &Wrote{}, &Tick{}
	ping := &Read{Link: p.recv.link, Msgs: []zre.Msg{{Kind: zre.KindPing}}}
	written := func() {
		for _, p := range e.peers.sorted {
			wrote.Link, wrote.Msgs, wrote.Bytes = p.mailbox.link, p.mailbox.queue.msgs, p.mailbox.queue.bytes
			e.Step(now, wrote, &fx)
		}
		fx.Reset()
	}
	send := func(c Command) {
		if err := e.Do(now, c, &fx); err != nil {
			t.Fatal(err)
		}
	}
	for name, do := range map[string]func(){
		"whisper": func() { send(whisper); written() },
		"shout":   func() { send(shout); written() },
		"stream": func() {
			send(whisper)
			if _, _, ok := e.Append(p.id, content, 64, false); !ok {
				t.Fatal("nothing was appended")
			}
			written()
		},
		"ping": func() {
			ping.Msgs[0].Seq = p.recv.lastSeq + 1
			e.Step(now, ping, &fx)
			written()
		},
		"tick": func() {
			now = now.Add(50 * time.Millisecond)
			e.Step(now, tick, &fx)
			written()
		},
	} {
		for range 100 {
			do()
		}
		if n := testing.AllocsPerRun(200, do); n != 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
	if n := len(e.Peers()); n != peers {
		t.Errorf("%d of %d peers are left", n, peers)
	}
}
