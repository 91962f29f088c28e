//go:build unix && !portable

package link

import (
	"math/rand/v2"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// relay is a recorder that hands its connection to other goroutines to read.
type relay struct {
	*recorder
	wants  atomic.Bool
	vacant chan struct{}
}

func newRelay() *relay { return &relay{recorder: newTape(), vacant: make(chan struct{}, 1<<17)} }

func (r *relay) Relieves() bool { return r.wants.Load() }
func (r *relay) Vacant()        { r.vacant <- struct{}{} }

// relayed returns a connection that no goroutine reads.
func relayed(t *testing.T) (d, a *Conn, r *relay) {
	client, server := tcp(t)
	d, a = shake(t, client, server, dealer, router)
	r = newRelay()
	r.wants.Store(true)
	d.Start(newTape())
	a.Start(r)
	t.Cleanup(func() { d.Close(); a.Close() })
	say(d, "first")
	sameMessage(t, r.message(t), "first")
	next(t, r.vacant, "vacancy")
	return d, a, r
}

func say(c *Conn, text string) {
	c.Queue([]byte(text), nil)
	c.Flush()
}

func TestAcquiredReaderReads(t *testing.T) {
	d, a, r := relayed(t)
	if !a.AcquireReader() {
		t.Fatal("the connection has a reader already")
	}
	if a.AcquireReader() {
		t.Error("AcquireReader succeeds twice")
	}
	for _, text := range []string{"second", string(make([]byte, 100_000)), "third"} {
		found := 0
		go say(d, text)
		a.Read(func() { found++ })
		sameMessage(t, r.message(t), text)
		if found == 0 {
			t.Error("found was not called")
		}
	}
	if a.ReleaseReader() {
		t.Error("ReleaseReader reports an interruption")
	}
	r.wants.Store(false)
	a.ResumeReader()
	a.ResumeReader()
	say(d, "fourth")
	sameMessage(t, r.message(t), "fourth")
	if a.AcquireReader() {
		t.Error("AcquireReader succeeds although a goroutine reads")
	}
}

func TestAcquiredReaderIsInterrupted(t *testing.T) {
	d, a, r := relayed(t)
	for range 100 {
		if !a.AcquireReader() {
			t.Fatal("the connection has a reader already")
		}
		go a.InterruptRead()
		a.Read(func() { t.Error("something was found") })
		if !a.ReleaseReader() {
			t.Error("ReleaseReader doesn't report the interruption")
		}
	}
	a.InterruptRead() // too late: no goroutine reads
	r.wants.Store(false)
	a.ResumeReader()
	say(d, "second")
	sameMessage(t, r.message(t), "second")
}

// Closed is called once, however a connection ends.
func TestAcquiredConnectionCloses(t *testing.T) {
	for name, end := range map[string]func(d, a *Conn){
		"closed":             func(_, a *Conn) { a.Close() },
		"closed by the peer": func(d, _ *Conn) { d.Close() },
	} {
		t.Run(name+" while vacant", func(t *testing.T) {
			d, a, r := relayed(t)
			end(d, a)
			a.ResumeReader() // required of the handler
			_ = r.end(t)
			if a.AcquireReader() {
				t.Error("AcquireReader succeeds on a closed connection")
			}
		})
		t.Run(name+" during a visit", func(t *testing.T) {
			d, a, r := relayed(t)
			a.AcquireReader()
			go end(d, a)
			a.Read(func() {})
			a.ReleaseReader()
			_ = r.end(t)
		})
	}
}

// Several goroutines take turns reading and interrupt each other. Every message arrives, in
// order.
func TestConcurrentReaderHandoff(t *testing.T) {
	client, server := tcp(t)
	d, a := shake(t, client, server, dealer, router)
	r := newRelay()
	d.Start(newTape())
	a.Start(r)
	count := long.Pick(1000, 5000)
	stop := make(chan struct{})
	left := make(chan struct{}, 2)
	go func() {
		for i := range count {
			d.Queue([]byte{byte(i), byte(i >> 8)}, [][]byte{make([]byte, i%100*i%70_000)})
			if d.Flush(); i%100 == 0 {
				<-time.After(time.Duration(rand.IntN(500)) * time.Microsecond)
			}
		}
	}()
	for range 2 {
		go func() {
			for {
				select {
				case <-stop:
					left <- struct{}{}
					return
				default:
				}
				r.wants.Store(rand.IntN(4) > 0)
				if !a.AcquireReader() {
					runtime.Gosched()
					continue
				}
				back := time.AfterFunc(time.Duration(rand.IntN(300))*time.Microsecond, a.InterruptRead)
				a.Read(func() {})
				a.ReleaseReader()
				back.Stop()
				if rand.IntN(3) == 0 {
					a.ResumeReader()
				}
			}
		}()
	}
	for i := range count {
		if m := r.message(t); int(m[0][0])|int(m[0][1])<<8 != i {
			t.Fatalf("message %d is %x", i, m[0])
		}
	}
	close(stop)
	<-left
	<-left
	d.Close()
	a.Close()
	_ = r.end(t)
}

// TestDirectReadWithRecords parks and interrupts the reader while a record is incomplete.
func TestDirectReadWithRecords(t *testing.T) {
	p, c := openForRawRecords(t, tcp, router)
	r := newRelay()
	r.wants.Store(true)
	c.Start(r)
	write(t, p, p.message("first"))
	sameMessage(t, r.message(t), "first")
	next(t, r.vacant, "vacancy")
	for _, size := range []int{100, 60_000} {
		body := string(make([]byte, size))
		wire := append(append(p.message("one"), p.message("two")...), p.message(body)...)
		write(t, p, wire[:len(wire)-1])
		for received := 0; received < 2; received = len(r.got) {
			c.AcquireReader()
			c.Read(func() {})
			c.ReleaseReader()
		}
		sameMessage(t, r.message(t), "one")
		sameMessage(t, r.message(t), "two")

		c.AcquireReader()
		go c.InterruptRead()
		c.Read(func() { t.Error("a message was delivered from an incomplete record") })
		c.ReleaseReader()

		write(t, p, wire[len(wire)-1:])
		c.AcquireReader()
		c.Read(func() {})
		c.ReleaseReader()
		sameMessage(t, r.message(t), body)
	}
}
