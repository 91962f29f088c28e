package node

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/zre"
)

// portIndex is a fast check for the common case that no other peer is at an address. It maps each
// port to the only peer that may be using it, at any address, or to the zero ID if there may be
// several. An entry may be outdated, but none is missing.
type portIndex map[uint16]zre.ID

// note records that id may use port. id is zero if the peer is not known.
func (t portIndex) note(port uint16, id zre.ID) {
	if had, taken := t[port]; taken && had != id {
		id = zre.ID{}
	}
	t[port] = id
}

// free reports whether no peer other than id can use port.
func (t portIndex) free(port uint16, id zre.ID) bool {
	had, taken := t[port]
	isOnlyUser := had == id && !id.IsZero()
	return !taken || isOnlyUser
}

// maxStalePorts is how many outdated entries may remain.
const maxStalePorts = 256

// prune removes the ports of peers that have left, once there are many.
func (t portIndex) prune(peers []*peer, statics staticTable) {
	if len(t) < maxStalePorts+4*len(peers) {
		return
	}
	clear(t)
	for _, p := range peers {
		for i := range p.addrs.beacons {
			t.note(p.addrs.beacons[i].addr.Port(), p.id)
		}
		t.noteMailbox(p.mailbox, p.id)
		t.noteMailbox(p.replacement, p.id)
	}
	for _, s := range statics {
		t.noteMailbox(s.mailbox, zre.ID{})
	}
}

// noteMailbox records that b leads to id. It does nothing if b is nil.
func (t portIndex) noteMailbox(b *mailbox, id zre.ID) {
	if b == nil {
		return
	}
	for i := range b.endpoints {
		t.note(b.endpoints[i].Port, id)
	}
	if b.remote != (netip.AddrPort{}) {
		t.note(b.remote.Port(), id)
	}
}

// noteLink records where d leads.
func (t portIndex) noteLink(d *outbound) {
	var id zre.ID
	if d.peer != nil {
		id = d.peer.id
	}
	t.noteMailbox(d.mailbox, id)
}
