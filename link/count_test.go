package link

import (
	"net"
	"sync/atomic"
	"testing"
	"time"
)

// These tests count the system calls of a stream of messages. None of them measures time.

// countedWrites counts the writes to a connection.
type countedWrites struct {
	net.Conn
	writes atomic.Int64
}

func (c *countedWrites) Write(b []byte) (int, error) {
	c.writes.Add(1)
	return c.Conn.Write(b)
}

func TestAStreamNeedsFewWrites(t *testing.T) {
	const count = 1000
	content := [][]byte{make([]byte, 64)}
	bytes := count * len(encode(append([][]byte{whisperHead}, content...)))
	client, server := tcp(t)
	counted := &countedWrites{Conn: client}
	d, a := shake(t, counted, server, dealer, router)
	d.recentPieces = &recentBytes{count: 1 << 40, halvedAt: time.Since(epoch)} // the link has been fast
	sent, got := newTape(), newTape()
	d.Start(sent)
	a.Start(got)
	defer d.Close()
	defer a.Close()
	counted.writes.Store(0)
	for range count {
		d.Queue(whisperHead, content)
	}
	d.Flush()
	sent.written(t, count)
	// One write for each chunk, and one that started before the rest was queued.
	if n, most := counted.writes.Load(), int64(bytes/largeChunk+2); n > most {
		t.Errorf("%d messages took %d writes, want %d at most", count, n, most)
	}
}

// batches is a Handler that counts reads and messages.
type batches struct {
	*recorder
	reads, msgs int
	want        int
	done        chan struct{}
}

func (b *batches) Receive(_ *Conn, batch *Batch) {
	b.reads++
	if b.msgs += batch.Len(); b.msgs == b.want {
		close(b.done)
	}
}

func TestAStreamNeedsFewReads(t *testing.T) {
	const count = 400 // few enough for the kernel's buffers
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	sent := newTape()
	d.Start(sent)
	defer d.Close()
	for range count {
		d.Queue(whisperHead, [][]byte{make([]byte, 64)})
	}
	d.Flush()
	sent.written(t, count)
	b := &batches{recorder: newTape(), want: count, done: make(chan struct{})}
	a.Start(b)
	defer a.Close()
	next(t, b.done, "stream")
	if b.reads > 2 {
		t.Errorf("%d messages that were there came in %d reads", count, b.reads)
	}
}
