// Package fairshare divides the tables, queues and CPU time of a layer among its peers. One key can run
// any number of nodes, so usage is counted for an Owner instead of a node ID.
//
// An owner may take three quarters of what the other owners leave. A host with many nodes can thus
// use most of a limit, and still cannot lock others out. A Meter paces work. The package is pure.
package fairshare

import (
	"net/netip"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/zre"
)

// Owner identifies an authenticated key or, in an open mesh, an address. It is not printable. The
// zero value stands for everyone who has neither.
type Owner string

// OwnerOf returns the owner of a connection. key is zero without security. An IPv6 /64 network
// counts as one address, because a host can use all of it.
func OwnerOf(key curve.Key, addr netip.Addr) Owner {
	const ipv6NetworkBytes = 8
	addr = addr.Unmap()
	switch {
	case !key.IsZero():
		return Owner(key[:])
	case addr.Is6():
		return Owner(addr.AsSlice()[:ipv6NetworkBytes])
	}
	return Owner(addr.AsSlice())
}

// HasKey reports whether o has authenticated with key.
func (o Owner) HasKey(key curve.Key) bool { return !key.IsZero() && o == Owner(key[:]) }

// OwnerAt is like OwnerOf, for a peer with the given endpoint. All host names count as one address,
// because a host can have any number of them.
func OwnerAt(key curve.Key, endpoint string) Owner {
	parsed, _ := zre.ParseEndpoint(endpoint) // A malformed endpoint has no address.
	addr, _ := parsed.Addr()
	return OwnerOf(key, addr)
}

// Ledger counts how much of one resource each owner holds. The zero value is empty. It is not safe
// for concurrent use.
type Ledger struct {
	held  map[Owner]int64 // never zero
	total int64
}

// Add records that an owner takes n, or returns it if n is negative. It enforces no limit.
//
//go:noinline // saves space
func (l *Ledger) Add(owner Owner, n int64) {
	if n == 0 {
		return
	}
	if l.held == nil {
		l.held = map[Owner]int64{}
	}
	l.total += n
	if held := l.held[owner] + n; held != 0 {
		l.held[owner] = held
	} else {
		delete(l.held, owner)
	}
}

// Held returns what an owner holds.
func (l *Ledger) Held(owner Owner) int64 { return l.held[owner] }

// Total returns what all owners hold together.
func (l *Ledger) Total() int64 { return l.total }

// Room returns how much more an owner may take if all owners together may hold limit.
func (l *Ledger) Room(owner Owner, limit int64) int64 {
	held := l.held[owner]
	leftByOthers := limit - (l.total - held)
	return max(leftByOthers-leftByOthers/4-held, 0)
}

// Allows reports whether an owner may take n more. An owner that holds nothing may take all that is
// free, so that one item as large as the limit still fits.
func (l *Ledger) Allows(owner Owner, n, limit int64) bool {
	return n <= l.Room(owner, limit) || (l.held[owner] == 0 && n <= limit-l.total)
}

// IsHeavy reports whether an owner holds at least the average. A full table that evicts old entries
// takes those of heavy owners. Unless the ledger is empty, there is at least one.
func (l *Ledger) IsHeavy(owner Owner) bool {
	held := l.held[owner]
	return held > 0 && held*int64(len(l.held)) >= l.total
}
