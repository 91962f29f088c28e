package link

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// Messages of any size stay in order, and each is counted once.
func TestOutboxKeepsTheOrder(t *testing.T) {
	rnd := rand.New(rand.NewPCG(3, 4))
	var o outbox
	var segs []segment
	for range long.Pick(10, 50) {
		var want []byte
		msgs, size := rnd.IntN(3000), 0
		for i := range msgs {
			n := rnd.IntN(100)
			switch rnd.IntN(200) {
			case 0:
				n = rnd.IntN(3 * largeChunk)
			case 1, 2, 3:
				n = rnd.IntN(2 * smallChunk)
			}
			head, body := []byte{byte(i), byte(i >> 8)}, bytes.Repeat([]byte{byte(i)}, n)
			o.add(head, [][]byte{body}, rnd.IntN(20) == 0)
			want = append(want, encode([][]byte{head, body})...)
			size += len(head) + n
		}
		if o.msgs != msgs || o.bytes != size {
			t.Fatalf("%d messages, %d bytes queued, want %d, %d", o.msgs, o.bytes, msgs, size)
		}
		segs = o.take(segs)
		var got []byte
		for i := range segs {
			got = append(got, segs[i].buf...)
			msgs -= segs[i].msgs
			size -= segs[i].bytes
			segs[i].free()
		}
		if !bytes.Equal(got, want) {
			t.Fatal("the stream is not that of the messages")
		}
		if msgs != 0 || size != 0 {
			t.Fatalf("%d messages, %d bytes not counted", msgs, size)
		}
	}
	if o.endCoalescing(); o.coalesced != nil {
		t.Error("the buffer for a stream is kept")
	}
}
