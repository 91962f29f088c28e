package lookup

import (
	"errors"
	"fmt"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// MinPrefix is the minimum length of an ID prefix.
const MinPrefix = 4

// ErrNoPeer means that no peer with that name or ID has entered yet.
var ErrNoPeer = errors.New("no such peer")

// FindPeer resolves who as an ID in any format, a name, or an ID prefix, in that order. It returns
// an error if several peers match. It ignores roster members, so commands must use ResolveNode or
// FindNodes for names typed by users.
func FindPeer(peers []zyre.Peer, who string) (zyre.Peer, error) {
	if id, err := zyre.ParseID(who); err == nil {
		for _, p := range peers {
			if p.ID == id {
				return p, nil
			}
		}
		return zyre.Peer{}, fmt.Errorf("%w: no node has the ID %s", ErrNoPeer, id)
	}
	found := peersNamed(peers, who)
	if len(found) == 0 && len(who) >= MinPrefix {
		prefix := strings.ToUpper(who)
		found = FilterPeers(peers, func(p zyre.Peer) bool { return strings.HasPrefix(p.ID.String(), prefix) })
	}
	switch len(found) {
	case 1:
		return found[0], nil
	case 0:
		return zyre.Peer{}, fmt.Errorf("%w: no node is named %q%s", ErrNoPeer, who, listPeers(peers))
	}
	var b strings.Builder
	for _, p := range found {
		fmt.Fprintf(&b, "\n  %s  %s  %s", p.ID, console.Escape(p.Name), console.Escape(p.Endpoint))
	}
	return zyre.Peer{}, fmt.Errorf("%q matches %d peers: use one of their IDs:%s", who, len(found), b.String())
}

// peersNamed returns the peers with exactly that name, or else those that match by SameName. A full ID
// is never a name, because any peer could choose it as its own.
func peersNamed(peers []zyre.Peer, name string) []zyre.Peer {
	if _, err := zyre.ParseID(name); err == nil {
		return nil
	}
	if found := FilterPeers(peers, func(p zyre.Peer) bool { return p.Name == name }); len(found) > 0 {
		return found
	}
	return FilterPeers(peers, func(p zyre.Peer) bool { return SameName(p.Name, name) })
}

// SameName reports whether two names look the same. It ignores Unicode normalization, which differs
// between systems, and leading, trailing and repeated whitespace.
func SameName(a, b string) bool { return NormalName(a) == NormalName(b) && NormalName(a) != "" }

// NormalName returns the form of a name that SameName compares.
func NormalName(name string) string {
	mayChange := func(r rune) bool { return r <= ' ' || r > '~' }
	if !strings.ContainsFunc(name, mayChange) {
		return name
	}
	return norm.NFC.String(strings.Join(strings.Fields(name), " "))
}

// FilterPeers returns the peers that match.
//
//go:noinline // saves space
func FilterPeers(peers []zyre.Peer, match func(zyre.Peer) bool) []zyre.Peer {
	var found []zyre.Peer
	for _, p := range peers {
		if match(p) {
			found = append(found, p)
		}
	}
	return found
}

// listPeers lists a few peers, as a suffix for an error message.
func listPeers(peers []zyre.Peer) string {
	const most = 8
	if len(peers) == 0 {
		return "; no peer is here"
	}
	names := make([]string, 0, len(peers))
	for _, p := range peers {
		names = append(names, console.NameWithID(p.Name, p.ID))
	}
	return "; connected peers: " + strings.Join(console.Abridge(names, most), ", ")
}
