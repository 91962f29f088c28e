package stream

import (
	"math"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/internal/base/fairshare"
)

const (
	// maxRetired is how many unused entries an addressBook keeps. A handler of HTTP/2 or gRPC can
	// outlive its connection.
	maxRetired = 4096
	// retiredPerOwner is how many of them an owner keeps for as long as another has more.
	retiredPerOwner = 256
)

// WhoIs returns the node at the remote address of a stream, or the current owner of an address
// without a port. A peer can choose an ID that has the address of another, or reuse the ID of one
// that has left. So WhoIs returns false if the address can mean several IDs or keys. The
// exception is an ID that has restarted with a new key: its open streams replace its closed ones.
func (h *Host) WhoIs(remoteAddr string) (Peer, bool) {
	if addr, err := netip.ParseAddr(remoteAddr); err == nil {
		connected, remembered := h.nodesAt(addr)
		if len(connected) == 0 {
			return Peer{}, false
		}
		return onlyNode(append(connected, remembered...))
	}
	remote, err := netip.ParseAddrPort(remoteAddr)
	if err != nil {
		return Peer{}, false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	return onlyNode(h.knownStreams.findCurrent(remote))
}

// onlyNode returns the first of nodes if they all have the same ID and key.
func onlyNode(nodes []Peer) (Peer, bool) {
	if len(nodes) == 0 || slices.ContainsFunc(nodes, func(p Peer) bool { return !p.is(nodes[0]) }) {
		return Peer{}, false
	}
	return nodes[0], true
}

// is reports whether p and other have the same ID and key.
func (p Peer) is(other Peer) bool { return p.ID == other.ID && p.Key == other.Key }

// nodesAt returns the nodes that have the address addr: those that are connected, which may include
// this one, and those whose streams are open or remembered.
func (h *Host) nodesAt(addr netip.Addr) (connected, remembered []Peer) {
	connected = h.filter(h.cfg.Mesh.Peers(), func(p Peer) bool { return addressOf(p.ID, 0).Addr() == addr })
	h.mu.Lock()
	defer h.mu.Unlock()
	return connected, h.knownNodes.find(netip.AddrPortFrom(addr, 0))
}

// nextSourcePort returns a port at which no known stream has the address of client. The server
// chooses it, so that no client can take over the address of another. It requires h.mu.
func (h *Host) nextSourcePort(client Peer) uint16 {
	for range math.MaxUint16 - firstEphemeral + 1 {
		h.lastSourcePort = nextEphemeral(h.lastSourcePort)
		if len(h.knownStreams.byAddr[addressOf(client.ID, h.lastSourcePort)]) == 0 {
			break
		}
	}
	return h.lastSourcePort
}

// remember records who is at the remote address of s. It requires h.mu.
func (h *Host) remember(s *slot, remotePort uint16) {
	s.knownStream = h.knownStreams.use(addressOf(s.peer.ID, remotePort), s.peer, s.owner)
	s.knownNode = h.knownNodes.use(addressOf(s.peer.ID, 0), s.peer, s.owner)
}

// retire records that the stream of s has ended. It requires h.mu.
func (h *Host) retire(s *slot) {
	if s.knownStream != nil {
		h.knownStreams.release(s.knownStream)
		h.knownNodes.release(s.knownNode)
	}
}

// addressBook maps addresses to the nodes that have used them. The zero value is ready to use.
type addressBook struct {
	byAddr    map[netip.AddrPort][]*bookEntry
	retired   []*bookEntry            // those without streams, the oldest first
	retiredOf map[fairshare.Owner]int // the number of those; never 0
}

type bookEntry struct {
	addr    netip.AddrPort
	peer    Peer
	owner   fairshare.Owner
	streams int
}

func (b *addressBook) find(addr netip.AddrPort) (peers []Peer) {
	for _, e := range b.byAddr[addr] {
		peers = append(peers, e.peer)
	}
	return peers
}

// findCurrent is like find, but omits the retired entries of an ID that has an open stream at addr.
func (b *addressBook) findCurrent(addr netip.AddrPort) (peers []Peer) {
	entries := b.byAddr[addr]
	open := slices.IndexFunc(entries, func(e *bookEntry) bool { return e.streams > 0 })
	for _, e := range entries {
		isReplaced := e.streams == 0 && open >= 0 && entries[open].peer.ID == e.peer.ID
		if !isReplaced {
			peers = append(peers, e.peer)
		}
	}
	return peers
}

// use returns the entry for peer at addr, and keeps it at least until release is called.
func (b *addressBook) use(addr netip.AddrPort, peer Peer, owner fairshare.Owner) *bookEntry {
	if b.byAddr == nil {
		b.byAddr = map[netip.AddrPort][]*bookEntry{}
		b.retiredOf = map[fairshare.Owner]int{}
	}
	i := slices.IndexFunc(b.byAddr[addr], func(e *bookEntry) bool { return e.peer.is(peer) })
	if i < 0 {
		e := &bookEntry{addr: addr, peer: peer, owner: owner, streams: 1}
		b.byAddr[addr] = append(b.byAddr[addr], e)
		return e
	}
	e := b.byAddr[addr][i]
	if e.streams == 0 {
		b.unretire(e)
	}
	e.streams++
	e.peer = peer // it may have restarted under another name
	return e
}

// release undoes use, and forgets an old entry if there are too many.
func (b *addressBook) release(e *bookEntry) {
	e.streams--
	if e.streams > 0 {
		return
	}
	b.retired = append(b.retired, e)
	b.retiredOf[e.owner]++
	if len(b.retired) <= maxRetired {
		return
	}
	old := b.nextToForget()
	b.unretire(old)
	b.byAddr[old.addr] = slices.DeleteFunc(b.byAddr[old.addr], func(other *bookEntry) bool { return other == old })
	if len(b.byAddr[old.addr]) == 0 {
		delete(b.byAddr, old.addr)
	}
}

// nextToForget returns the oldest entry of an owner that has more than retiredPerOwner, and
// otherwise the oldest of all.
func (b *addressBook) nextToForget() *bookEntry {
	i := slices.IndexFunc(b.retired, func(e *bookEntry) bool { return b.retiredOf[e.owner] > retiredPerOwner })
	return b.retired[max(i, 0)]
}

func (b *addressBook) unretire(e *bookEntry) {
	i := slices.Index(b.retired, e)
	b.retired = slices.Delete(b.retired, i, i+1)
	b.retiredOf[e.owner]--
	if b.retiredOf[e.owner] == 0 {
		delete(b.retiredOf, e.owner)
	}
}
