package tunnel

import (
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/zyremesh/go-zyre/internal/link/netif"
	"github.com/zyremesh/go-zyre/zre"
)

// Hop is a pair of addresses between this node and a peer. Its connections work or fail together.
type Hop struct {
	Peer          zre.ID
	Local, Remote netip.Addr
}

// Carries reports whether c uses h. A connection to an unknown node does if it has the same addresses.
func (h Hop) Carries(c Ends) bool {
	mayLeadToPeer := c.Neighbor == h.Peer || c.Neighbor.IsZero()
	return mayLeadToPeer && c.Local == h.Local && c.Remote == h.Remote
}

// Hops returns the distinct hops to peer of the selected connections.
func (s *Set) Hops(peer zre.ID, selects func(Ends) bool) (hops []Hop) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.conns {
		hop := Hop{Peer: peer, Local: t.ends.Local, Remote: t.ends.Remote}
		if selects(t.currentEnds()) && !slices.Contains(hops, hop) {
			hops = append(hops, hop)
		}
	}
	return hops
}

// Uses reports whether hop has a connection.
func (s *Set) Uses(hop Hop) bool { return s.WasHeard(hop, time.Time{}) }

// Heard records that the addresses of nc, which peer has just opened, work.
func (s *Set) Heard(nc net.Conn, peer zre.ID) {
	hop := Hop{Peer: peer, Local: netif.AddrPort(nc.LocalAddr()).Addr(), Remote: SocketAddr(nc)}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.conns {
		if hop.Carries(t.ends) {
			t.heardAt = time.Now()
		}
	}
}

// WasHeard reports whether hop has a connection for which Heard was last called at or after since.
func (s *Set) WasHeard(hop Hop, since time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, t := range s.conns {
		if hop.Carries(t.ends) && !t.heardAt.Before(since) {
			return true
		}
	}
	return false
}

// StartWatch reports whether hop has connections, and nobody watches it yet. If so, the caller watches it
// until it calls EndWatch.
func (s *Set) StartWatch(hop Hop) bool {
	if !s.Uses(hop) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if slices.Contains(s.watched, hop) {
		return false
	}
	s.watched = append(s.watched, hop)
	return true
}

// EndWatch undoes StartWatch.
func (s *Set) EndWatch(hop Hop) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := slices.Index(s.watched, hop); i >= 0 {
		last := len(s.watched) - 1
		s.watched[i] = s.watched[last]
		s.watched = s.watched[:last]
	}
}
