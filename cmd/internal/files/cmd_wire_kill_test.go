package files

import (
	"io"
	"net"
	"sync"
	"testing"
)

// countingWire forwards connections and counts the bytes that the server sends.
type countingWire struct {
	l    net.Listener
	runs sync.WaitGroup

	mu    sync.Mutex
	to    string
	n     int64
	step  chan struct{} // closed when the next bytes arrive
	conns map[net.Conn]bool
}

func newCountingWire(t *testing.T) *countingWire {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &countingWire{l: l, step: make(chan struct{}), conns: map[net.Conn]bool{}}
	w.runs.Go(w.accept)
	t.Cleanup(func() {
		_ = l.Close()
		w.mu.Lock()
		for c := range w.conns {
			_ = c.Close()
		}
		w.mu.Unlock()
		w.runs.Wait()
	})
	return w
}

func (w *countingWire) addr() string { return w.l.Addr().String() }

// redirect makes w forward new connections to another address.
func (w *countingWire) redirect(to string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.to = to
}

func (w *countingWire) count() int64 {
	_, n := w.moved()
	return n
}

func (w *countingWire) moved() (<-chan struct{}, int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.step, w.n
}

// Write counts.
func (w *countingWire) Write(b []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.n += int64(len(b))
	close(w.step)
	w.step = make(chan struct{})
	return len(b), nil
}

func (w *countingWire) accept() {
	for {
		client, err := w.l.Accept()
		if err != nil {
			return
		}
		w.mu.Lock()
		to := w.to
		w.mu.Unlock()
		server, err := net.Dial("tcp", to)
		if err != nil {
			_ = client.Close()
			continue
		}
		w.mu.Lock()
		w.conns[client], w.conns[server] = true, true
		w.mu.Unlock()
		w.runs.Go(func() { pass(io.MultiWriter(client, w), client, server) })
		w.runs.Go(func() { pass(server, server, client) })
	}
}

// pass copies until one end closes, and then closes both.
func pass(w io.Writer, to, from net.Conn) {
	_, _ = io.Copy(w, from)
	_ = to.Close()
	_ = from.Close()
}
