package zyre

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/gossip"
	"github.com/zyremesh/go-zyre/link"
	"github.com/zyremesh/go-zyre/zre"
)

// floodTimeout is the timeout while a flood keeps the machine busy.
const floodTimeout = 3 * time.Minute

// rawGossip is one end of a gossip connection that can send anything.
type rawGossip struct {
	*link.Conn
	buf   []byte
	pongs chan struct{}
	took  chan struct{} // has a token when the kernel has accepted data
	told  atomic.Int64  // received PUBLISHes
	end   chan struct{}
}

// newRawGossip starts conn.
func newRawGossip(conn *link.Conn) *rawGossip {
	r := &rawGossip{Conn: conn, pongs: make(chan struct{}, 16), took: make(chan struct{}, 1), end: make(chan struct{})}
	conn.Start(r)
	return r
}

// dialHub connects to a hub as a leaf, and sends HELLO.
func dialHub(t *testing.T, hub string) *rawGossip {
	t.Helper()
	ep, err := zre.ParseEndpoint(hub)
	send(t, err)
	conn, err := link.Dial(t.Context(), []zre.Endpoint{ep}, link.Config{Socket: link.Dealer})
	send(t, err)
	r := newRawGossip(conn)
	t.Cleanup(func() { r.Close(); <-r.end })
	r.queue(&gossip.Msg{Kind: gossip.KindHello})
	r.Flush()
	return r
}

func (r *rawGossip) Receive(_ *link.Conn, b *link.Batch) {
	for i := range b.Len() {
		m, err := gossip.Parse(b.Message(i)[0])
		switch {
		case err != nil:
		case m.Kind == gossip.KindPublish:
			r.told.Add(1)
		case m.Kind == gossip.KindPong:
			select {
			case r.pongs <- struct{}{}:
			default:
			}
		}
	}
}

func (r *rawGossip) Wrote(*link.Conn, int, int) {
	select {
	case r.took <- struct{}{}:
	default:
	}
}

func (r *rawGossip) Closed(*link.Conn, error) { close(r.end) }

// queue adds a message to those that the next Flush sends.
func (r *rawGossip) queue(m *gossip.Msg) {
	r.buf = m.Append(r.buf[:0])
	r.Queue(r.buf, nil)
}

// settle returns when the hub has read everything, and false if it has closed the
// connection.
func (r *rawGossip) settle(t *testing.T) bool {
	t.Helper()
	r.queue(&gossip.Msg{Kind: gossip.KindPing})
	r.Flush()
	select {
	case <-r.pongs:
		return true
	case <-r.end:
		return false
	case <-time.After(floodTimeout):
		t.Error("the hub does not answer PING")
		return false
	}
}

// tupleOf returns a tuple of a missing node, which differs for each n.
func tupleOf(n int) *gossip.Msg {
	id := ID{0xD, byte(n >> 24), byte(n >> 16), byte(n >> 8), byte(n)}
	return &gossip.Msg{Kind: gossip.KindPublish, Key: id.String(), Value: fmt.Sprintf("tcp://127.0.0.1:%d", 1+n%1000)}
}
