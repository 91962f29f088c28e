//go:build !race

package link

import (
	"net"
	"runtime"
	"testing"
	"unsafe"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/link/tunnel"
)

// Under the race detector, pools drop objects at random, so these tests run without it.

func TestSendingAllocatesNothing(t *testing.T) {
	client, c, _ := openForRawPeer(t, router)
	sendingAllocatesNothing(t, client, c, 0)
}

func TestSendingUnderCurveAllocatesNothing(t *testing.T) {
	client, c, _ := openForRawCurve(t, router)
	sendingAllocatesNothing(t, client, c, curve.SealedOverhead+1)
}

func TestSendingRecordsAllocatesNothing(t *testing.T) {
	client, c := openForRawRecords(t, tcp, router)
	c.Start(newTape())
	sendingAllocatesNothing(t, client, c, (shortHeader+16)/2) // one header and tag for both frames
}

// arrivals is a Handler that reports each batch, and keeps nothing.
type arrivals struct {
	quiet
	arrived chan struct{}
}

func (a arrivals) Receive(*Conn, *Batch) { a.arrived <- struct{}{} }

// TestIdleConnectionHoldsNoRecordBuffers measures connections that have used the largest records.
func TestIdleConnectionHoldsNoRecordBuffers(t *testing.T) {
	if tunnel.IsPortable || runtime.GOOS == "windows" {
		t.Skip("a connection without a descriptor keeps its read buffer")
	}
	const conns = 100
	dialled, accepted := curveConfigs(t)
	content := [][]byte{make([]byte, 100_000)}
	closed := make(chan struct{}, conns)
	receiver := arrivals{quiet{closed}, make(chan struct{})}
	var open []*Conn
	before := inUse()
	for range conns / 2 {
		client, server := tcp(t)
		d, a := shake(t, client, server, dialled, accepted)
		d.records.sizer.recent.count = 1 << 40
		d.Start(quiet{closed})
		a.Start(receiver)
		open = append(open, d, a)
		d.QueueLarge(whisperHead, content).FlushBlocking()
		next(t, receiver.arrived, "message")
	}
	// The smallest record buffer has 32 KiB. A reader that expects more still has its goroutine.
	if each := int64(inUse()-before) / conns; each > 12<<10 {
		t.Errorf("%d bytes for an idle connection", each)
	}
	for _, c := range open {
		c.Close()
		next(t, closed, "end")
	}
}

func sendingAllocatesNothing(t *testing.T, client net.Conn, c *Conn, overhead int) {
	t.Helper()
	buf := make([]byte, 64<<10)
	content := [][]byte{make([]byte, 64)}
	one := len(encode(append([][]byte{whisperHead}, content...))) + 2*overhead
	roundTrip := func() {
		c.Queue(whisperHead, content)
		c.Flush()
		for left := one; left > 0; {
			n, err := client.Read(buf)
			if err != nil {
				t.Fatal(err)
			}
			left -= n
		}
	}
	for range 100 {
		roundTrip()
	}
	if n := testing.AllocsPerRun(1000, roundTrip); n >= 1 {
		t.Errorf("%v allocations a message", n)
	}
}

func TestBacklogAllocatesNothing(t *testing.T) {
	var o outbox
	var used []segment
	content := [][]byte{make([]byte, 64)}
	if n := testing.AllocsPerRun(100, func() {
		for range 1000 {
			o.add(whisperHead, content, false)
		}
		used = o.take(used)
		for i := range used {
			used[i].free()
		}
	}); n >= 1 {
		t.Errorf("%v allocations for 1000 messages", n)
	}
}

func TestKeepingASmallMessageRetainsLittleMemory(t *testing.T) {
	const count = 2000
	e := connect(t, tcp, dealer, router)
	kept := make([][][]byte, 0, count)
	before := inUse()
	for range count {
		e.d.Queue(whisperHead, [][]byte{make([]byte, 100)})
		e.d.Flush()
		kept = append(kept, e.aTape.message(t)) // wait, so that each message arrives in its own read
	}
	if each := int64(inUse()-before) / count; each > 512 {
		t.Errorf("%d bytes are kept for a message of 106", each)
	}
	runtime.KeepAlive(kept)
}

func TestIdleConnectionIsSmall(t *testing.T) {
	const conns = 200
	var closed []chan error
	before := inUse()
	var open []*Conn
	for range conns / 2 {
		client, server := tcp(t)
		d, a := shake(t, client, server, dealer, router)
		for _, c := range []*Conn{d, a} {
			r := &recorder{
				got: make(chan [][]byte, 1), wrote: make(chan [2]int, 1), closed: make(chan error, 1),
			}
			c.Start(r)
			open, closed = append(open, c), append(closed, r.closed)
		}
		d.Queue(whisperHead, [][]byte{make([]byte, 100)})
		d.Flush()
	}
	budget := uint64(12 << 10)
	if canPollIdle {
		budget = 3 << 10
	}
	if each := (inUse() - before) / conns; each > budget {
		t.Errorf("%d bytes for an idle connection", each)
	}
	for i, c := range open {
		c.Close()
		next(t, closed[i], "end")
	}
}

// A mesh has two connections for each pair of nodes, at each end.
func TestConnFitsItsSizeClass(t *testing.T) {
	if size := unsafe.Sizeof(Conn{}); size > 512 {
		t.Errorf("a Conn has %d bytes, want at most 512: allocate rarely used fields on demand", size)
	}
}
