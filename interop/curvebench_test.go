//go:build interop

package interop

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// BenchmarkCurve compares libzmq's own sockets with ours. Both send messages of two frames
// under CURVE over loopback, in turn, with both ends in one process. It reports messages per
// second of wall time and of CPU time, which other programs disturb less: the best round
// of each, and their ratios. It needs libzmq's headers, but neither root nor namespaces:
//
//	go test -tags interop -run '^$' -bench Curve -benchtime 20x ./interop
func BenchmarkCurve(b *testing.B) {
	theirs := compile(b, "libzmq/curvebench.c", "-lzmq", "-lpthread")
	for _, size := range []int{64, 1 << 10} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			const bytes = 16 << 20 // approximately, per round
			count := bytes / (size + 200)
			var libzmq, own, libzmqCPU, ownCPU float64
			for b.Loop() {
				before := cpuTime(b, syscall.RUSAGE_CHILDREN)
				out := output(b, theirs, strconv.Itoa(count), strconv.Itoa(size))
				rate, err := strconv.ParseFloat(strings.TrimSpace(out), 64)
				if err != nil {
					b.Fatal(err)
				}
				libzmq = max(libzmq, rate)
				libzmqCPU = max(libzmqCPU, float64(count)/(cpuTime(b, syscall.RUSAGE_CHILDREN)-before))
				before = cpuTime(b, syscall.RUSAGE_SELF)
				own = max(own, ourRate(b, count, size))
				ownCPU = max(ownCPU, float64(count)/(cpuTime(b, syscall.RUSAGE_SELF)-before))
			}
			b.ReportMetric(libzmq, "libzmq-msg/s")
			b.ReportMetric(own, "own-msg/s")
			b.ReportMetric(own/libzmq, "own/libzmq")
			b.ReportMetric(libzmqCPU, "libzmq-msg/cpu-s")
			b.ReportMetric(ownCPU, "own-msg/cpu-s")
			b.ReportMetric(ownCPU/libzmqCPU, "own/libzmq-cpu")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// cpuTime returns the CPU time, in seconds, of this process or of its finished children.
func cpuTime(b *testing.B, who int) float64 {
	var u syscall.Rusage
	if err := syscall.Getrusage(who, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds()
}

// counter is the Handler of both ends.
type counter struct {
	left int
	done chan struct{} // closed after the last message
	room chan struct{}
}

func (k *counter) Receive(_ *link.Conn, b *link.Batch) {
	b.Keep() // as a node does
	if k.left -= b.Len(); k.left == 0 {
		close(k.done)
	}
}

func (k *counter) Wrote(*link.Conn, int, int) {
	select {
	case k.room <- struct{}{}:
	default:
	}
}

func (k *counter) Closed(*link.Conn, error) {}

// ourRate returns the messages per second through our connections.
func ourRate(b *testing.B, count, size int) float64 {
	ctx := context.Background()
	ours, theirs := benchCert(b), benchCert(b)
	received := &counter{left: count, done: make(chan struct{})}
	l, err := link.Listen(ctx, "127.0.0.1:0", link.Config{Socket: link.Router, Curve: &link.Curve{Cert: theirs}},
		func(c *link.Conn) { c.Start(received) })
	if err != nil {
		b.Fatal(err)
	}
	defer l.Close()
	c, err := link.Dial(ctx, []zre.Endpoint{{Host: "127.0.0.1", Port: l.Addr().Port()}}, link.Config{
		Socket: link.Dealer, Curve: &link.Curve{Cert: ours}, PeerKey: theirs.PublicKey(),
	})
	if err != nil {
		b.Fatal(err)
	}
	defer c.Close()
	sent := &counter{left: -1, room: make(chan struct{}, 1)}
	c.Start(sent)
	head, body := []byte{0xaa, 0xa1, 2, 2, 0, 2}, [][]byte{make([]byte, size)}
	before := b.Elapsed()
	for i := range count {
		c.Queue(head, body)
		c.Flush()
		if i%64 == 0 {
			for _, queued := c.Queued(); queued > 4<<20; _, queued = c.Queued() {
				<-sent.room
			}
		}
	}
	<-received.done
	return float64(count) / (b.Elapsed() - before).Seconds()
}

func benchCert(b *testing.B) *curve.Cert {
	cert, err := curve.Generate()
	if err != nil {
		b.Fatal(err)
	}
	return cert
}
