package bench

import (
	"context"
	"io"
	"net"
	"sync"
	"testing"
)

// BenchmarkBareMesh measures "bench mesh 50" without nodes: it only opens the same connections
// and writes three times to each.
func BenchmarkBareMesh(b *testing.B) {
	for b.Loop() {
		bareMesh(b, 50)
	}
	b.ReportMetric(float64(b.Elapsed().Milliseconds())/float64(b.N), "ms/meet")
}

// Sizes of the writes in a handshake, in bytes: greeting; greeting and READY; READY and HELLO.
const bareGreeting, bareAnswer, bareHello = 64, 124, 200

func bareMesh(b *testing.B, nodes int) {
	var all sync.WaitGroup
	var mu sync.Mutex
	var conns []io.Closer
	keep := func(c io.Closer) {
		mu.Lock()
		defer mu.Unlock()
		conns = append(conns, c)
	}
	inboxes := make([]net.Listener, nodes)
	for i := range inboxes {
		lc := net.ListenConfig{KeepAlive: -1}
		lc.SetMultipathTCP(false)
		inbox, err := lc.Listen(context.Background(), "tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		inboxes[i] = inbox
		keep(inbox)
		go func() {
			for {
				c, err := inbox.Accept()
				if err != nil {
					return
				}
				keep(c)
				go func() {
					defer all.Done()
					exchange(b, c, []int{-bareGreeting, bareAnswer, -bareHello})
				}()
			}
		}()
	}
	turns := make(chan struct{}, 32) // as many dials at a time as our nodes make
	for from := range inboxes {
		for to := range inboxes {
			if from == to {
				continue
			}
			all.Add(2)
			turns <- struct{}{}
			go func() {
				defer func() { <-turns; all.Done() }()
				dialer := net.Dialer{KeepAlive: -1}
				c, err := dialer.Dial("tcp", inboxes[to].Addr().String())
				if err != nil {
					b.Error(err)
					all.Done() // nobody accepts it
					return
				}
				keep(c)
				exchange(b, c, []int{bareGreeting, -bareAnswer, bareHello})
			}()
		}
	}
	all.Wait()
	b.StopTimer()
	for _, c := range conns {
		_ = c.Close() // all messages have arrived
	}
	b.StartTimer()
}

// exchange writes n bytes for each positive size, and reads -n bytes for each negative one.
func exchange(b *testing.B, c net.Conn, sizes []int) {
	buf := make([]byte, bareHello)
	for _, n := range sizes {
		var err error
		if n > 0 {
			_, err = c.Write(buf[:n])
		} else {
			_, err = io.ReadFull(c, buf[:-n])
		}
		if err != nil {
			b.Error(err)
			return
		}
	}
}
