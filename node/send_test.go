package node

import (
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/zre"
)

// AppendAll changes the queue as Do does with a WhisperTo for each message, and accepts none
// that Do refuses.
func TestAppendAllMatchesWhisperTo(t *testing.T) {
	limits := Limits{QueueMsgs: 40, QueueBytes: 3000, Message: 500}
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 3))
		seq := []uint16{1, 65500}[rng.IntN(2)]
		quick, id := engineWithPeer(t, seed, limits, seq)
		plain, _ := engineWithPeer(t, seed, limits, seq)
		now, appended := mono.Time(0), 0
		for range 30 {
			now = now.Add(time.Duration(rng.IntN(3)) * time.Millisecond)
			if rng.IntN(3) == 0 {
				in := &Wrote{Link: 1, Msgs: rng.IntN(50), Bytes: rng.IntN(5000)}
				var fx Effects
				quick.Step(now, in, &fx)
				plain.Step(now, in, &fx)
				continue
			}
			messages := make([][][]byte, rng.IntN(20))
			for i := range messages {
				messages[i] = [][]byte{make([]byte, rng.IntN(shortContent+3))}
				if rng.IntN(20) == 0 {
					messages[i] = make([][]byte, 2)
				}
			}
			link, first, n := quick.AppendAll(now, id, messages, false)
			appended += n
			for i, content := range messages[:n] {
				var fx Effects
				err := plain.Do(now, &WhisperTo{Peer: id, Content: content}, &fx)
				want := Effects{Sends: []Send{{Link: link, Seq: first + uint16(i), Msg: &zre.Msg{Kind: zre.KindWhisper, Content: content}}}}
				if err != nil || fx.String() != want.String() {
					t.Fatalf("seed %d: AppendAll gives %sDo gives %s%v", seed, &want, &fx, err)
				}
			}
		}
		if appended == 0 {
			t.Fatalf("seed %d: nothing was appended", seed)
		}
		if quick.Next() != plain.Next() {
			t.Fatalf("seed %d: the next tick is due at %v, want %v", seed, quick.Next(), plain.Next())
		}
		sameEngine(t, seed, quick, plain)
	}
}

func TestAppendAllDeclinesUnknownPeers(t *testing.T) {
	e, id := engineWithPeer(t, 2, Limits{}, 1)
	whisper := [][][]byte{{[]byte("hello")}}
	if _, _, n := e.AppendAll(0, zre.ID{7}, whisper, false); n != 0 {
		t.Error("a whisper to an unknown peer was accepted")
	}
	if _, _, n := e.AppendAll(0, id, nil, false); n != 0 {
		t.Error("some of no whispers were taken")
	}
}
