package link

import (
	"bytes"
	"slices"
	"testing"
	"time"
)

// taker is a Handler that takes batches, holds up to 20 of them, and checks each before freeing
// it.
type taker struct {
	t       *testing.T
	held    []takenBatch
	msgs    int
	taken   int
	allDone chan struct{}
}

// takenBatch is a batch and a copy of its messages from the time it was taken.
type takenBatch struct {
	*Batch
	msgs [][][]byte
}

func (k *taker) Receive(_ *Conn, b *Batch) {
	k.msgs += b.Len()
	msgs := copyOf(b)
	if !b.Take() {
		return
	}
	k.taken++
	k.held = append(k.held, takenBatch{b, msgs})
	if len(k.held) > 20 {
		k.giveBack()
	}
}

// giveBack checks the oldest batch and frees it. One time in three, it keeps the first message
// beyond that.
func (k *taker) giveBack() {
	b := k.held[0]
	k.held = k.held[1:]
	if !slices.EqualFunc(copyOf(b.Batch), b.msgs, sameFrames) {
		k.t.Error("a batch that was taken has changed")
	}
	if k.taken%3 > 0 {
		b.Free()
		return
	}
	b.Keep()
	kept := b.Contents(0, 1)
	b.Free()
	if !sameFrames(kept, b.msgs[0][1:]) {
		k.t.Error("what was kept has changed")
	}
}

func (k *taker) Wrote(*Conn, int, int) {}

func (k *taker) Closed(*Conn, error) {
	for len(k.held) > 0 {
		k.giveBack()
	}
	close(k.allDone)
}

func sameFrames(a, b [][]byte) bool { return slices.EqualFunc(a, b, bytes.Equal) }

func copyOf(b *Batch) (msgs [][][]byte) {
	for i := range b.Len() {
		msg := [][]byte{bytes.Clone(b.Head(i))}
		for _, f := range b.AppendContent(nil, i) {
			msg = append(msg, bytes.Clone(f))
		}
		msgs = append(msgs, msg)
	}
	return msgs
}

// A batch that a handler took stays unchanged until the handler frees it, whatever is read in
// the meantime.
func TestTakenBatchesStayUnchanged(t *testing.T) {
	const count = 30_000
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	k := &taker{t: t, allDone: make(chan struct{})}
	a.Start(k)
	d.Start(newTape())
	defer d.Close()
	for i := range count {
		size := 1 + i%300
		if i%100 == 0 {
			size = 15_000 + i%60_000
		}
		d.Queue([]byte("head"), [][]byte{bytes.Repeat([]byte{byte(i)}, size), []byte("tail")})
		d.Flush()
	}
	d.CloseAfterFlush(time.Now().Add(soon))
	next(t, k.allDone, "end")
	if k.msgs != count || k.taken == 0 {
		t.Fatalf("%d of %d messages came, %d batches were taken", k.msgs, count, k.taken)
	}
}
