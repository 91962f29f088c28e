package link

import (
	"sync"

	"github.com/zyremesh/go-zyre/curve"
)

// Conns is a set of connections that an Authorize function has admitted, indexed by peer key, so
// that they can be closed when a key is revoked, whatever their protocol. The zero value is ready
// to use. It holds only current handshakes and connections.
type Conns struct {
	mu    sync.Mutex
	byKey map[curve.Key]map[*membership]bool
}

// membership tracks one connection in a Conns, from Authorize until it closes.
type membership struct {
	in      *Conns // nil if the connection is not in a Conns
	key     curve.Key
	conn    *Conn // nil during the handshake; guarded by in.mu
	revoked bool  // guarded by in.mu
}

// Add adds the connection of a Candidate. The connection is removed automatically when it closes.
// Call Add in Authorize, before deciding, so that Close cannot miss a connection that was admitted
// before a policy change. A connection can belong to at most one Conns.
func (s *Conns) Add(c *Candidate) {
	m := c.membership
	if m == nil || m.in != nil {
		return
	}
	m.in = s
	m.key = c.Key
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.byKey == nil {
		s.byKey = map[curve.Key]map[*membership]bool{}
	}
	if s.byKey[c.Key] == nil {
		s.byKey[c.Key] = map[*membership]bool{}
	}
	s.byKey[c.Key][m] = true
}

// Close closes the connections of the peer with the given key, and fails its handshakes that have
// already passed Authorize. Handlers receive ErrUnauthorized.
func (s *Conns) Close(key curve.Key) {
	s.mu.Lock()
	var open []*Conn
	for m := range s.byKey[key] {
		m.revoked = true
		if m.conn != nil {
			open = append(open, m.conn)
		}
	}
	s.mu.Unlock()
	for _, c := range open {
		c.fail(ErrUnauthorized)
	}
}

// opened records the Conn after the handshake, and reports whether it may stay open. m may be nil.
func (m *membership) opened(c *Conn) bool {
	if m == nil || m.in == nil {
		return true
	}
	m.in.mu.Lock()
	defer m.in.mu.Unlock()
	m.conn = c
	return !m.revoked
}

// leave is called when the handshake has failed or the connection has ended. m may be nil.
func (m *membership) leave() {
	if m == nil || m.in == nil {
		return
	}
	s := m.in
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.byKey[m.key], m)
	if len(s.byKey[m.key]) == 0 {
		delete(s.byKey, m.key)
	}
}
