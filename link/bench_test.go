package link

import (
	"io"
	"runtime"
	"testing"
)

// whisperHead is as long as the head of a ZRE WHISPER.
var whisperHead = []byte{0xaa, 0xa1, 2, 2, 0, 2}

// counter is a Handler that counts messages. Its send waits while too much is queued.
type counter struct {
	want   int
	done   chan struct{}
	closed chan struct{}
	room   chan struct{} // gets a token after each write
}

func newCounter(want int) *counter {
	return &counter{
		want:   want,
		done:   make(chan struct{}),
		closed: make(chan struct{}),
		room:   make(chan struct{}, 1),
	}
}

func (k *counter) Receive(_ *Conn, b *Batch) {
	b.Keep() // as drivers do whose events refer to frames
	for i := range b.Len() {
		if len(b.Message(i)) == 2 {
			k.want--
		}
	}
	if k.want == 0 {
		close(k.done)
	}
}

func (k *counter) Wrote(*Conn, int, int) {
	select {
	case k.room <- struct{}{}:
	default:
	}
}

func (k *counter) Closed(*Conn, error) { close(k.closed) }

// send queues and flushes n messages one by one. It waits while more than maxBytes are queued.
func (k *counter) send(c *Conn, n int, content [][]byte, share bool) {
	maxBytes := 4 << 20
	for i := range n {
		c.queueFrames(whisperHead, content, share)
		c.Flush()
		if i%64 == 0 || len(content[0]) > 4096 {
			for _, bytes := c.Queued(); bytes > maxBytes; _, bytes = c.Queued() {
				<-k.room
			}
		}
	}
}

func benchmarkThroughput(b *testing.B, size int, share bool) {
	benchmarkThroughputOf(b, dealer, router, size, share)
}

func benchmarkThroughputOf(b *testing.B, dialled, accepted Config, size int, share bool) {
	client, server := tcp(b)
	d, a := shake(b, client, server, dialled, accepted)
	sender, receiver := newCounter(0), newCounter(b.N)
	d.Start(sender)
	a.Start(receiver)
	content := [][]byte{make([]byte, size)}
	b.SetBytes(int64(len(whisperHead) + size))
	b.ReportAllocs()
	b.ResetTimer()
	sender.send(d, b.N, content, share)
	<-receiver.done
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "msg/s")
	d.Close()
	<-sender.closed
	<-receiver.closed
}

func BenchmarkThroughput64B(b *testing.B)         { benchmarkThroughput(b, 64, false) }
func BenchmarkThroughput1KiB(b *testing.B)        { benchmarkThroughput(b, 1<<10, false) }
func BenchmarkThroughput64KiB(b *testing.B)       { benchmarkThroughput(b, 64<<10, false) }
func BenchmarkThroughput64KiBShared(b *testing.B) { benchmarkThroughput(b, 64<<10, true) }
func BenchmarkThroughput1MiBShared(b *testing.B)  { benchmarkThroughput(b, 1<<20, true) }

// benchmarkFloor measures the same bytes with nothing but batched writes.
func benchmarkFloor(b *testing.B, size int) {
	client, server := tcp(b)
	frame := encode([][]byte{whisperHead, make([]byte, size)})
	b.SetBytes(int64(len(whisperHead) + size))
	b.ResetTimer()
	go func() {
		buf := make([]byte, 0, 64<<10+len(frame))
		for range b.N {
			if buf = append(buf, frame...); len(buf) >= 64<<10 {
				client.Write(buf)
				buf = buf[:0]
			}
		}
		client.Write(buf)
	}()
	buf := make([]byte, 64<<10)
	for left := b.N * len(frame); left > 0; {
		n, err := server.Read(buf)
		if err != nil {
			b.Fatal(err)
		}
		left -= n
	}
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "msg/s")
}

func BenchmarkFloor64B(b *testing.B)   { benchmarkFloor(b, 64) }
func BenchmarkFloor64KiB(b *testing.B) { benchmarkFloor(b, 64<<10) }
func BenchmarkFloor1MiB(b *testing.B)  { benchmarkFloor(b, 1<<20) }

// echo is a Handler that sends back what it receives.
type echo struct {
	closed chan struct{}
	turn   chan struct{} // if set, gets a token for each message instead of the echo
}

func (e *echo) Receive(c *Conn, b *Batch) {
	b.Keep()
	for i := range b.Len() {
		if e.turn != nil {
			e.turn <- struct{}{}
			continue
		}
		msg := b.Message(i)
		c.Queue(msg[0], msg[1:])
	}
	c.Flush()
}

func (e *echo) Wrote(*Conn, int, int) {}
func (e *echo) Closed(*Conn, error)   { close(e.closed) }

func BenchmarkRoundTrip(b *testing.B) { benchmarkRoundTrip(b, dealer, router) }

func benchmarkRoundTrip(b *testing.B, dialled, accepted Config) {
	client, server := tcp(b)
	d, a := shake(b, client, server, dialled, accepted)
	caller := &echo{make(chan struct{}), make(chan struct{}, 1)}
	answerer := &echo{closed: make(chan struct{})}
	d.Start(caller)
	a.Start(answerer)
	content := [][]byte{make([]byte, 64)}
	b.ReportAllocs()
	for b.Loop() {
		d.Queue(whisperHead, content)
		d.Flush()
		<-caller.turn
	}
	d.Close()
	<-caller.closed
	<-answerer.closed
}

func BenchmarkRoundTripFloor(b *testing.B) {
	client, server := tcp(b)
	go io.Copy(struct{ io.Writer }{server}, struct{ io.Reader }{server})
	frame := encode([][]byte{whisperHead, make([]byte, 64)})
	buf := make([]byte, len(frame))
	for b.Loop() {
		client.Write(frame)
		if _, err := io.ReadFull(client, buf); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkQueue measures the cost of queuing one message on a busy connection.
func BenchmarkQueue(b *testing.B) {
	var o outbox
	content := [][]byte{make([]byte, 64)}
	b.ReportAllocs()
	for b.Loop() {
		o.add(whisperHead, content, false)
		if len(o.segs) > 16 {
			o.drop()
		}
	}
}

// BenchmarkIdle reports the memory of an idle connection: both ends, their goroutines and the
// state in package net.
func BenchmarkIdle(b *testing.B) {
	const links = 500
	for b.Loop() {
		before := inUse()
		closed := make(chan struct{}, 2*links)
		conns := make([]*Conn, 0, 2*links)
		for range links {
			client, server := tcp(b)
			d, a := shake(b, client, server, dealer, router)
			for _, c := range []*Conn{d, a} {
				c.Start(quiet{closed})
				conns = append(conns, c)
			}
			d.Queue(whisperHead, nil)
			d.Flush()
		}
		b.ReportMetric(float64(inUse()-before)/(2*links), "B/conn")
		for _, c := range conns {
			c.Close()
		}
		for range conns {
			<-closed
		}
	}
}

// quiet is a Handler that reports only the end of a connection.
type quiet struct{ closed chan<- struct{} }

func (quiet) Receive(*Conn, *Batch) {}
func (quiet) Wrote(*Conn, int, int) {}
func (q quiet) Closed(*Conn, error) { q.closed <- struct{}{} }

// inUse returns the memory of live objects and goroutine stacks.
func inUse() uint64 {
	for range 3 {
		runtime.GC() // pools release their objects in the second collection
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.HeapAlloc + m.StackInuse
}
