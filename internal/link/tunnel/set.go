package tunnel

import (
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/internal/link/preamble"
	"github.com/zyremesh/go-zyre/zre"
)

// Ends identifies the nodes at the far side of a connection.
type Ends struct {
	Local, Remote netip.Addr    // the socket's addresses
	Neighbor      zre.ID        // the node at the other end of the socket; zero if it is not known
	Beyond        zre.ID        // if the connection is relayed, the node on the relay's other side
	Kind          preamble.Kind // zero unless SetKind was called
}

// Set tracks open connections, so that they can be aborted when their path is known to be dead.
// TCP would take minutes to notice. The zero value is ready, and safe for concurrent use.
type Set struct {
	mu      sync.Mutex
	conns   []*tracked // in the order in which they were added, which keeps simulations repeatable
	watched []Hop
}

type tracked struct {
	conn    *Conn
	ends    Ends // without Kind
	heardAt time.Time
}

func (t *tracked) currentEnds() Ends {
	ends := t.ends
	ends.Kind = preamble.Kind(t.conn.kind.Load())
	return ends
}

// Add tracks nc until the returned connection is closed. neighbor and beyond are as in Ends.
func (s *Set) Add(nc net.Conn, neighbor, beyond zre.ID) net.Conn {
	socket := Socket(nc)
	t := &tracked{ends: Ends{
		Local:    netif.AddrPort(socket.LocalAddr()).Addr(),
		Remote:   netif.AddrPort(socket.RemoteAddr()).Addr(),
		Neighbor: neighbor,
		Beyond:   beyond,
	}}
	t.conn = OnClose(nc, func() { s.remove(t) })
	s.mu.Lock()
	defer s.mu.Unlock()
	s.conns = append(s.conns, t)
	return t.conn
}

func (s *Set) remove(t *tracked) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.Index(s.conns, t); i >= 0 {
		s.conns = slices.Delete(s.conns, i, i+1)
	}
}

// Abort makes reads and writes fail on the connections that isDead selects.
func (s *Set) Abort(isDead func(Ends) bool) {
	var dead []*Conn
	s.mu.Lock()
	for _, t := range s.conns {
		if isDead(t.currentEnds()) {
			dead = append(dead, t.conn)
		}
	}
	s.mu.Unlock()
	for _, nc := range dead {
		abort(nc)
	}
}
