package node

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/framing"
	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/node/backlog"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zre"
)

// engineWithPeer returns an engine with one entered peer in group G. Its links are out1 and in2,
// and its last sequence number is seq. If seed is even, the peer runs this library, so its
// session can be resumed. If it is a multiple of 4, the session is lossless.
func engineWithPeer(t *testing.T, seed uint64, limits Limits, seq uint16) (*Engine, zre.ID) {
	t.Helper()
	id := zre.ID{1, 6: 0x40, 8: 0x80}
	e, err := New(Config{ID: zre.ID{9, 6: 0x40, 8: 0x80}, Port: 9, Beacon: true, Seed: seed, Limits: limits})
	if err != nil {
		t.Fatal(err)
	}
	var fx Effects
	addr := netip.MustParseAddr("10.0.0.1")
	e.Start(0, &fx)
	e.Step(0, &Heard{Beacon: zre.Beacon{ID: id, Port: 7}, From: addr}, &fx)
	up := &Up{Link: 1, Remote: netip.AddrPortFrom(addr, 7)}
	hello := &zre.Hello{Endpoint: "tcp://10.0.0.1:7", Groups: []string{"G"}, Name: "bob"}
	if seed%2 == 0 {
		up.Peer, hello.Headers = id, zre.Headers{(&sessionInfo{token: 1, mailbox: 1}).header()}
	}
	if seed%4 == 0 {
		hello.Headers = append(hello.Headers, zre.Header{Name: acksHeader, Value: "1"})
	}
	e.Step(0, up, &fx)
	e.Step(0, &Accepted{Link: 2, Peer: id, Remote: netip.AddrPortFrom(addr, 1)}, &fx)
	e.Step(0, &Read{Link: 2, Msgs: []zre.Msg{
		{Kind: zre.KindHello, Seq: 1, Status: 1, Hello: hello},
	}}, &fx)
	p := e.peers.get(id)
	if p == nil || !p.visible() {
		t.Fatalf("the peer has not entered:\n%s", &fx)
	}
	e.Step(0, &Wrote{Link: 1, Msgs: p.mailbox.queue.msgs, Bytes: p.mailbox.queue.bytes}, &fx)
	p.recv.lastSeq, p.mailbox.lastSeq = seq, seq
	return e, id
}

// Append changes the queue as Do does with WhisperTo. It declines if that needs the time, has
// an effect or returns an error.
func TestAppendMatchesWhisperTo(t *testing.T) {
	limits := Limits{QueueMsgs: 40, QueueBytes: 9000, Message: 500, Frames: 3}
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 3))
		seq := []uint16{1, 65530}[rng.IntN(2)]
		quick, id := engineWithPeer(t, seed, limits, seq)
		plain, _ := engineWithPeer(t, seed, limits, seq)
		now, appended := mono.Time(0), 0
		for range 300 {
			now = now.Add(time.Duration(rng.IntN(3)) * time.Millisecond)
			var quickFx, plainFx Effects
			if rng.IntN(20) == 0 {
				in := &Wrote{Link: 1, Msgs: rng.IntN(50), Bytes: rng.IntN(9000)}
				quick.Step(now, in, &quickFx)
				plain.Step(now, in, &plainFx)
				continue
			}
			to := id
			if rng.IntN(30) == 0 {
				to[1]++
			}
			c := &WhisperTo{Peer: to, Content: make([][]byte, rng.IntN(5))}
			for i := range c.Content {
				c.Content[i] = make([]byte, rng.IntN(200))
			}
			err := plain.Do(now, c, &plainFx)
			link, seq, ok := quick.Append(to, c.Content, framing.Size(c.Content), false)
			if ok {
				appended++
				got := Effects{Sends: []Send{{Link: link, Seq: seq, Msg: &zre.Msg{Kind: zre.KindWhisper, Content: c.Content}}}}
				if err != nil || got.String() != plainFx.String() {
					t.Fatalf("seed %d: Append gives %sDo gives %s%v", seed, &got, &plainFx, err)
				}
				continue
			}
			if again := quick.Do(now, c, &quickFx); !same(err, again) || quickFx.String() != plainFx.String() {
				t.Fatalf("seed %d: declined, Do gives %s%v, the other %s%v", seed, &quickFx, again, &plainFx, err)
			}
		}
		if appended == 0 {
			t.Fatalf("seed %d: nothing was appended", seed)
		}
		for i, p := range quick.peers.sorted {
			p.mailbox.queue.lastAddedAt = plain.peers.sorted[i].mailbox.queue.lastAddedAt // Append does not know the time, so another PING may follow
		}
		sameEngine(t, seed, quick, plain)
	}
}

// Stream changes a session as Step does with a Read of whispers and shouts. It declines if
// more could follow from them.
func TestStreamMatchesRead(t *testing.T) {
	for seed := range long.Pick[uint64](30, 200) {
		rng := rand.New(rand.NewPCG(seed, 4))
		seq := []uint16{1, 65300}[rng.IntN(2)]
		quick, id := engineWithPeer(t, seed, Limits{}, seq)
		plain, _ := engineWithPeer(t, seed, Limits{}, seq)
		now, streamed := mono.Time(0), 0
		for range 60 {
			now = now.Add(time.Duration(rng.IntN(60)) * time.Millisecond)
			in := disturbance(rng)
			var quickFx, plainFx Effects
			if in == nil {
				in = &Read{Link: 2, Msgs: dataFrom(rng, seq)}
			}
			plain.Step(now, in, &plainFx)
			msgs := in.Msgs
			if len(msgs) > 0 && msgs[0].Kind != zre.KindPing {
				if _, name, ok := quick.Stream(now, in.Link, msgs[0].Seq, len(msgs)); ok {
					streamed++
					bytes := 0
					for i := range msgs {
						quickFx.Events = append(quickFx.Events, eventOf(id, name, &msgs[i]))
						bytes += framing.Size(msgs[i].Content)
					}
					quick.Streamed(now, in.Link, bytes, &quickFx)
				} else {
					quick.Step(now, in, &quickFx)
				}
			} else {
				quick.Step(now, in, &quickFx)
			}
			if quickFx.String() != plainFx.String() {
				t.Fatalf("seed %d: Stream gives\n%sStep gives\n%s", seed, &quickFx, &plainFx)
			}
			if p := plain.peers.get(id); p != nil {
				seq = p.recv.lastSeq
			}
		}
		if streamed == 0 {
			t.Fatalf("seed %d: nothing was streamed", seed)
		}
		sameEngine(t, seed, quick, plain)
	}
}

// disturbance returns nil or, now and then, a message that is not the next of a stream: on
// another link, with another sequence number or of another kind.
func disturbance(rng *rand.Rand) *Read {
	switch rng.IntN(60) {
	case 0:
		return &Read{Link: 4, Msgs: dataFrom(rng, 1)}
	case 1:
		return &Read{Link: 2}
	}
	return nil
}

// dataFrom returns some whispers and shouts that follow seq.
func dataFrom(rng *rand.Rand, seq uint16) []zre.Msg {
	msgs := make([]zre.Msg, 1+rng.IntN(20))
	for i := range msgs {
		seq++
		msgs[i] = zre.Msg{Kind: zre.KindWhisper, Seq: seq, Content: [][]byte{fmt.Append(nil, seq)}}
		if rng.IntN(2) == 0 {
			msgs[i].Kind, msgs[i].Group = zre.KindShout, "G"
		}
	}
	return msgs
}

func eventOf(id zre.ID, name string, m *zre.Msg) Event {
	ev := Event{Kind: Whisper, Peer: id, Name: name, Group: m.Group, Frames: m.Content}
	if m.Kind == zre.KindShout {
		ev.Kind = Shout
	}
	return ev
}

func same(a, b error) bool { return fmt.Sprint(a) == fmt.Sprint(b) }

func sameEngine(t *testing.T, seed uint64, a, b *Engine) {
	t.Helper()
	a.scratchMsg, b.scratchMsg = zre.Msg{}, zre.Msg{}
	a.appended, b.appended = backlog.Wire{}, backlog.Wire{}
	if !reflect.DeepEqual(takeKept(a), takeKept(b)) {
		t.Fatalf("seed %d: the engines keep different messages", seed)
	}
	if !reflect.DeepEqual(a, b) {
		t.Fatalf("seed %d: the engines differ:\n%s\n%s", seed, peersOf(a), peersOf(b))
	}
}

// takeKept removes the unacknowledged messages from e, because their layout in memory may differ.
func takeKept(e *Engine) (msgs []*zre.Msg) {
	for _, p := range e.peers.sorted {
		for m := range p.mailbox.ledger.kept.Last(p.mailbox.unacked()) {
			msgs = append(msgs, m)
		}
		p.mailbox.ledger.kept = nil
	}
	return msgs
}

func peersOf(e *Engine) (s string) {
	for _, p := range e.peers.sorted {
		s += fmt.Sprintf("%+v %+v\n", *p, p.mailbox)
	}
	return s
}
