package link

import (
	"bytes"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// seriesOf returns the head of the first message, numbered first, and the random bodies of n
// messages.
func seriesOf(rnd *rand.Rand, first uint16, n int) (head []byte, messages [][][]byte) {
	for range n {
		body := make([]byte, rnd.IntN(maxShort+1))
		for i := range body {
			body[i] = byte(rnd.Uint32())
		}
		messages = append(messages, [][]byte{body})
	}
	return headOf(first), messages
}

func headOf(number uint16) []byte {
	return []byte{0xaa, 0xa1, 2, 2, byte(number >> 8), byte(number)}
}

// Queuing a series gives the same bytes and counts as queuing its messages one by one, whatever
// was queued before.
func TestSeriesIsEncodedAsItsMessages(t *testing.T) {
	rnd := rand.New(rand.NewPCG(5, 6))
	for range long.Pick(40, 300) {
		var quick, plain outbox
		for range 1 + rnd.IntN(4) {
			if rnd.IntN(2) == 0 {
				body := [][]byte{make([]byte, rnd.IntN(3000))}
				quick.add(headOf(0), body, false)
				plain.add(headOf(0), body, false)
			}
			first := uint16(rnd.IntN(60_000))
			head, messages := seriesOf(rnd, first, 1+rnd.IntN(1000))
			quick.addSeries([seriesHead]byte(head), messages)
			for i, content := range messages {
				plain.add(headOf(first+uint16(i)), content, false)
			}
		}
		if quick.msgs != plain.msgs || quick.bytes != plain.bytes {
			t.Fatalf("%d messages of %d bytes are counted, want %d of %d", quick.msgs, quick.bytes, plain.msgs, plain.bytes)
		}
		if !bytes.Equal(written(t, &quick), written(t, &plain)) {
			t.Fatal("the stream is not that of the messages")
		}
	}
}

// written takes everything that is queued and checks that the counts add up.
func written(t *testing.T, o *outbox) (stream []byte) {
	t.Helper()
	msgs, size := o.msgs, o.bytes
	for _, s := range o.take(nil) {
		stream = append(stream, s.buf...)
		msgs, size = msgs-s.msgs, size-s.bytes
		s.free()
	}
	if msgs != 0 || size != 0 {
		t.Fatalf("%d messages, %d bytes not counted", msgs, size)
	}
	return stream
}

// FuzzSeries puts arbitrary bytes between two series. The result must be the same as with reads
// too short to hold a series.
func FuzzSeries(f *testing.F) {
	f.Add([]byte{}, uint16(0), uint16(1000))
	f.Add(encode(frames("another", "message")), uint16(65_500), uint16(999))
	f.Add(appendPong(nil, []byte("ctx")), uint16(7), uint16(64))
	f.Add(append(appendHeader(nil, flagMore, 1), append([]byte{'a'}, appendPong(nil, nil)...)...), uint16(7), uint16(1))
	f.Add([]byte{flagMore, seriesHead, 0xaa, 0xa1}, uint16(3), uint16(4000))
	f.Fuzz(func(t *testing.T, between []byte, first, size uint16) {
		if len(between) > 4<<10 {
			return // longer input is slow and finds nothing new
		}
		rnd := rand.New(rand.NewPCG(uint64(first), 7))
		var wire []byte
		for _, part := range [][]byte{between, nil} {
			for range 60 {
				_, messages := seriesOf(rnd, 0, 1)
				wire = append(wire, encode([][]byte{headOf(first), messages[0][0]})...)
				first++
			}
			wire = append(wire, part...)
		}
		sameInReads(t, wire, int(max(size%smallChunk, 1)))
	})
}

// A series that arrives in one read gets an index only when a caller needs it.
func TestSeriesIsReadWithoutIndex(t *testing.T) {
	rnd := rand.New(rand.NewPCG(8, 9))
	head, messages := seriesOf(rnd, 41, 200)
	var o outbox
	o.addSeries([seriesHead]byte(head), messages)
	stream := written(t, &o)
	d := &decoder{limits: Limits{}.withDefaults()}
	var b Batch
	rest, err := d.decode(&b, append(stream, stream[:7]...))
	if err != nil || !bytes.Equal(rest, stream[:7]) {
		t.Fatalf("%x left, %v", rest, err)
	}
	n, first := b.Series()
	if n != len(messages) || !bytes.Equal(first, head) || b.Len() != n {
		t.Fatalf("a series of %d after %x", n, first)
	}
	at, size := 0, 0
	for i, content := range messages {
		var body []byte
		if body, at = b.SeriesAt(at); !bytes.Equal(body, content[0]) {
			t.Fatalf("message %d is %x, want %x", i, body, content[0])
		}
		size += len(body)
	}
	if got := b.SeriesBytes(); got != size {
		t.Errorf("%d bytes, want %d", got, size)
	}
	whole := b.Contents(0, n)
	if got := b.Contents(3, 5); !sameFrames(got, whole[3:5]) {
		t.Errorf("part of the contents is %x, want %x", got, whole[3:5])
	}
	if n, _ := b.Series(); n != 0 || b.Len() != len(messages) || !bytes.Equal(b.Head(199), headOf(240)) {
		t.Errorf("with an index there are %d messages, the last with %x", b.Len(), b.Head(199))
	}
}

// The caller of Flush writes many queued messages itself, even right after another write.
func TestFlushWritesManyMessages(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	heard := newTape()
	a.Start(heard)
	d.Start(newTape())
	defer a.Close()
	defer d.Close()
	head, messages := seriesOf(rand.New(rand.NewPCG(1, 1)), 1, 500)
	d.queue.mu.Lock()
	d.PutSeries(head, messages)
	d.queue.mu.Unlock()
	d.mu.Lock()
	d.mu.lastWriteAt = time.Since(epoch) + time.Hour
	d.mu.Unlock()
	start, direct := d.beginWriting()
	if !start || direct != canVector {
		t.Fatalf("start %v, direct %v", start, direct)
	}
	if again, _ := d.beginWriting(); again {
		t.Fatal("a second writer has started")
	}
	if !direct || !d.writeDirect() || !d.stopWriting() {
		go d.runWriter()
	}
	d.CloseAfterFlush(time.Now().Add(soon))
	for i, content := range messages {
		if msg := next(t, heard.got, "message"); !sameFrames(msg, [][]byte{headOf(uint16(i + 1)), content[0]}) {
			t.Fatalf("message %d came as %x", i, msg)
		}
	}
}

// replyingTape is a handler that is, or is not, replying to a message.
type replyingTape struct {
	*recorder
	isReplying bool
}

func (r replyingTape) IsReplying() bool { return r.isReplying }

// Right after another write, the caller of Flush writes a single message itself only if it is a reply.
func TestFlushWritesAReplyAtOnce(t *testing.T) {
	for _, isReplying := range []bool{false, true} {
		client, server := tcp(t)
		d, a := shake(t, client, server, dealer, router)
		heard := newTape()
		a.Start(heard)
		d.Start(replyingTape{newTape(), isReplying})
		d.Queue(headOf(1), [][]byte{{1}})
		d.mu.Lock()
		d.mu.lastWriteAt = time.Since(epoch) + time.Hour
		d.mu.Unlock()
		_, direct := d.beginWriting()
		if want := isReplying && d.descriptor != nil; direct != want {
			t.Errorf("replying: %v: the caller writes: %v, want %v", isReplying, direct, want)
		}
		go d.runWriter()
		next(t, heard.got, "message")
		a.Close()
		d.Close()
	}
}
