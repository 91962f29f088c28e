package lookup

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/internal/zyre/discovery/namesake"
	"github.com/zyremesh/go-zyre/zyre"
)

// SharedKeyAdvice explains the warnings of SharedKeys.
const SharedKeyAdvice = "A device image or a member's directory was probably copied, or the key was stolen. " +
	"The hosts have the same permissions, can receive each other's letters and confirm each other's updates, and cannot be removed separately. " +
	"Give each host its own key, with zyre roster add or zyre keygen. If the copy is not yours, remove the member."

const (
	// aliveTimeout is how long the nodes of a suspicious key may take to answer, in addition to two round trips.
	aliveTimeout = 2 * time.Second
	// maxNamedHosts limits the hosts that one warning lists.
	maxNamedHosts = 5
)

// A keyUser is what is known about the host of one node.
type keyUser struct {
	id      zyre.ID
	label   string
	isLocal bool         // it runs on this host
	token   string       // see access.HostToken
	seen    []netip.Addr // where this node has heard or reached it; for a relayed peer, its first announced address
	claimed []netip.Addr // seen, and the addresses that it announces
}

// WarnOfSharedKeys prints the warnings of SharedKeys.
func WarnOfSharedKeys(ctx context.Context, node *zyre.Node, w io.Writer) {
	warnings := SharedKeys(ctx, node)
	for _, text := range warnings {
		Warn(w, console.Escape(text))
	}
	if warnings != nil {
		Warn(w, SharedKeyAdvice)
	}
}

// SharedKeys returns a warning for each key that is in use on several hosts at once. Only nodes that answer
// now count, because a host's previous node stays listed after a reboot, possibly at another address.
func SharedKeys(ctx context.Context, node *zyre.Node) (warnings []string) {
	guard := hooks.Guard(node)
	if guard == nil {
		return nil
	}
	r := node.Diagnose()
	keys, users := usersByKey(&r, guard.Key, func(id zyre.ID) string {
		peer, _ := node.Peer(id)
		return peer.Headers[access.HostHeader]
	})
	keys = slices.DeleteFunc(keys, func(key curve.Key) bool { return distinctHosts(users[key]) == nil })
	var suspects []zyre.ID
	for _, key := range keys {
		for _, user := range users[key] {
			suspects = append(suspects, user.id)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, aliveTimeout+2*LongestRTT(&r))
	defer cancel()
	check := hooks.Of(node).CheckAlive
	began := time.Now()
	// Narrow only does the waiting here, because its result includes the nodes that have not answered.
	_, _ = namesake.Narrow(ctx, check, namesake.Fresh, suspects, func(id zyre.ID) zyre.ID { return id })
	for _, key := range keys {
		alive := slices.DeleteFunc(users[key], func(user *keyUser) bool {
			state, isDecided := check(user.id, time.Since(began)+time.Millisecond)
			return !isDecided || state != zyre.Ready
		})
		if hosts := distinctHosts(alive); hosts != nil {
			member, _ := guard.Policy().Member(key)
			warnings = append(warnings, describeSharedKey(member, hosts))
		}
	}
	return warnings
}

func describeSharedKey(member access.Member, hosts []string) string {
	what := "The key " + member.Key.String()
	if member.Name != "" {
		what = "The key of " + member.Name
	}
	list := strings.Join(console.Abridge(hosts, maxNamedHosts), "; ")
	return fmt.Sprintf("%s is in use on %d hosts: %s.", what, len(hosts), list)
}

// usersByKey groups this node and its connected peers by their authenticated keys. It omits peers without
// a known address.
func usersByKey(r *zyre.Report, keyOf func(zyre.ID) curve.Key, tokenOf func(zyre.ID) string) (keys []curve.Key, users map[curve.Key][]*keyUser) {
	here := &keyUser{id: r.ID, label: "this host", isLocal: true}
	for _, i := range r.Interfaces {
		for _, a := range i.Addresses {
			addr, _, _ := strings.Cut(a.Address, "/")
			here.claimed = append(here.claimed, AddressesOf(addr)...)
		}
	}
	keys = []curve.Key{keyOf(r.ID)}
	users = map[curve.Key][]*keyUser{keys[0]: {here}}
	for i := range r.Peers {
		p := &r.Peers[i]
		key := keyOf(p.ID)
		user := locate(p, here)
		if user == nil || key.IsZero() || !p.ReachesUs || !p.Reached {
			continue
		}
		user.token = tokenOf(p.ID)
		if users[key] == nil {
			keys = append(keys, key)
		}
		users[key] = append(users[key], user)
	}
	return keys, users
}

// locate returns what is known about the host of a peer, or nil if that is nothing.
func locate(p *zyre.PeerReport, here *keyUser) *keyUser {
	user := &keyUser{id: p.ID, label: here.label}
	// Without an address of its own, a relayed peer is shown at that of the relay.
	if p.Relay == (zyre.ID{}) || len(p.Offered) > 0 {
		user.seen = AddressesOf(p.Endpoint)
	}
	for _, heard := range p.Heard {
		user.seen = append(user.seen, AddressesOf(heard.Address)...)
	}
	if len(user.seen) == 0 {
		return nil
	}
	user.claimed = slices.Concat(user.seen, AddressesOf(p.Offered...))
	user.isLocal = slices.ContainsFunc(user.seen, netip.Addr.IsLoopback) || overlaps(user.seen, here.claimed)
	if !user.isLocal {
		user.label = fmt.Sprintf("%s at %s", console.NameWithID(p.Name, p.ID), user.seen[0])
	}
	return user
}

// AddressesOf returns the IP addresses in endpoints or plain addresses, and skips host names.
func AddressesOf(texts ...string) (addrs []netip.Addr) {
	for _, text := range texts {
		addr, err := netip.ParseAddr(text)
		if withPort, notHostPort := netip.ParseAddrPort(strings.TrimPrefix(text, "tcp://")); notHostPort == nil {
			addr = withPort.Addr()
			err = nil
		}
		if err == nil {
			addrs = append(addrs, addr.Unmap().WithZone(""))
		}
	}
	return addrs
}

// sharesHost reports whether there is evidence that two nodes run on one host. Two announced addresses
// are none, because many hosts have the same one for a container bridge.
func (a *keyUser) sharesHost(b *keyUser) bool {
	hasSameToken := a.token != "" && a.token == b.token
	return hasSameToken || a.isLocal && b.isLocal || overlaps(a.seen, b.claimed) || overlaps(b.seen, a.claimed)
}

// isComparable reports whether it means anything if sharesHost is false. Without tokens, a node at an IPv4
// address and one at an IPv6 address may still run on one host.
func (a *keyUser) isComparable(b *keyUser) bool {
	both := func(is func(netip.Addr) bool) bool {
		return slices.ContainsFunc(a.claimed, is) && slices.ContainsFunc(b.claimed, is)
	}
	return a.token != "" && b.token != "" || a.isLocal || b.isLocal || both(netip.Addr.Is4) || both(netip.Addr.Is6)
}

func overlaps(a, b []netip.Addr) bool {
	return slices.ContainsFunc(a, func(addr netip.Addr) bool { return slices.Contains(b, addr) })
}

// distinctHosts returns the label of one node for each host that is known to differ from another.
func distinctHosts(users []*keyUser) (labels []string) {
	var hosts []*keyUser // the first node of each
	for rest := slices.Clone(users); len(rest) > 0; {
		host := []*keyUser{rest[0]}
		rest = rest[1:]
		for i := 0; i < len(host); i++ { // a node with two addresses links the nodes that have one of them
			rest = slices.DeleteFunc(rest, func(other *keyUser) bool {
				isLinked := host[i].sharesHost(other)
				if isLinked {
					host = append(host, other)
				}
				return isLinked
			})
		}
		hosts = append(hosts, host[0])
	}
	for _, host := range hosts {
		if slices.ContainsFunc(hosts, func(other *keyUser) bool { return other != host && host.isComparable(other) }) {
			labels = append(labels, host.label)
		}
	}
	return labels
}
