package node

import (
	"fmt"
	"net/netip"
	"slices"

	"github.com/zyremesh/go-zyre/zre"
)

// A host name may stand for several nodes, as with a headless service in Kubernetes, but its dial reaches
// only one. Each address then gets a static endpoint of its own, for as long as the name resolves to it.
//
// The addresses may also belong to one host. They are therefore used only after a go-zyre node has answered
// at the name, because other implementations would close our mailbox in favor of the second connection.
// And only the address family of that answer is used, because the other may have no route.

// maxNameAddrs limits the static endpoints of one host name.
const maxNameAddrs = 256

// Resolved lists the current addresses of a host name in static endpoints. The engine retains Addrs.
type Resolved struct {
	Host  string
	Addrs []netip.Addr
}

func (*Resolved) input() {}

func (i *Resolved) String() string {
	text := fmt.Append(nil, "resolved ", i.Host)
	for _, addr := range i.Addrs {
		text = fmt.Append(text, " ", addr)
	}
	return string(text)
}

// nameAddrs is the state of a static endpoint that has a host name.
type nameAddrs struct {
	all        []netip.Addr // from the last Resolved; at most maxStatics
	answered   netip.Addr   // where a dial of the name has last reached a go-zyre node
	isExpanded bool         // its addresses have static endpoints of their own
}

// resolved stores the addresses of a host name, and returns the endpoints that have that name.
func (t staticTable) resolved(in *Resolved) (names []*staticEndpoint) {
	for _, s := range t {
		if s.endpoint.Host == in.Host {
			s.addrs.all = in.Addrs[:min(len(in.Addrs), maxStatics)]
			names = append(names, s)
		}
	}
	return names
}

// nameAnswered records a dial of the host name s that has reached a go-zyre node.
func (s *staticEndpoint) nameAnswered() {
	s.addrs.answered = s.mailbox.remote.Addr()
	if len(s.addrs.all) == 1 {
		s.addrs.all = nil // the dial has resolved the name more recently
	}
}

// addrEndpoints returns the endpoints to dial in addition to the host name s.
func (s *staticEndpoint) addrEndpoints() (eps []zre.Endpoint) {
	for _, addr := range s.addrs.all {
		if isSameFamily := addr.BitLen() == s.addrs.answered.BitLen(); isSameFamily {
			eps = append(eps, endpointOf(netip.AddrPortFrom(addr, s.endpoint.Port)))
		}
	}
	if len(eps) == 1 && addrOf(eps[0]).Addr() == s.addrs.answered {
		return nil
	}
	return eps
}

// expand adds and removes the static endpoints for the addresses of name. The caller must schedule the dials
// of the added ones, and close the mailboxes of the removed ones.
func (t *staticTable) expand(name *staticEndpoint, host *localHost, fx *Effects) (added, removed []*staticEndpoint) {
	wanted := name.addrEndpoints()
	if len(wanted) > maxNameAddrs {
		fx.note(zre.ID{}, "addresses ignored: a host name has too many addresses", name.endpoint.String())
		wanted = wanted[:maxNameAddrs]
	}
	name.addrs.isExpanded = len(wanted) > 0
	for _, s := range slices.Clone(*t) {
		if s.ofName == name && !slices.Contains(wanted, s.endpoint) {
			t.forget(s)
			removed = append(removed, s)
		}
	}
	for _, ep := range wanted {
		to := Target{Endpoint: ep, Key: name.key}
		if host.isOwnInbox(addrOf(ep)) || t.find(to) != nil {
			continue
		}
		if len(*t) >= maxStatics {
			fx.note(zre.ID{}, "addresses ignored: the static peers have too many addresses", name.endpoint.String())
			break
		}
		s := t.add(to)
		s.ofName = name
		added = append(added, s)
	}
	return added, removed
}
