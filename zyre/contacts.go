package zyre

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/internal/link/budget"
)

// contact is the driver's state for another node before their session begins. A dial is urgent if
// its peer has connected to this node: see budget.Dials.
type contact struct {
	inbound int                 // connections to our inbox
	dial    *budget.DialRequest // this node's dial, if it waits or has just begun
	cipher  string              // what encrypts the latest connection to our inbox; empty without one
	from    netip.AddrPort      // the remote address of that connection
}

// contacts has a contact for each ID that another node announces, and no empty ones. All
// methods need Node.mu.
type contacts map[ID]contact

// connected records a connection from id, and returns this node's dial of id, for which
// that node waits.
func (m contacts) connected(id ID, from netip.AddrPort, cipher string) *budget.DialRequest {
	it := m[id]
	it.inbound++
	it.cipher = cipher
	it.from = from
	m[id] = it
	return it.dial
}

// disconnected records the end of a connection from id.
func (m contacts) disconnected(id ID) {
	it := m[id]
	it.inbound--
	if it.inbound == 0 {
		it.cipher = ""
		it.from = netip.AddrPort{}
	}
	m.set(id, it)
}

// dialing records that k dials id, or with nil that the dial has begun. It reports
// whether id has connected to this node.
func (m contacts) dialing(id ID, k *budget.DialRequest) (called bool) {
	it := m[id]
	it.dial = k
	m.set(id, it)
	return it.inbound > 0
}

func (m contacts) set(id ID, it contact) {
	if it == (contact{}) {
		delete(m, id)
	} else {
		m[id] = it
	}
}
