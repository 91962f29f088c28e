package doctor

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/zyre"
)

const sharedKeyAdvice = "A device image or a member's directory was probably copied, or the key was stolen. " +
	"The hosts have the same permissions, can receive each other's letters and confirm each other's updates, and cannot be removed separately. " +
	"Give each host its own key, with zyre roster add or zyre keygen. If the copy is not yours, remove the member."

// A location is what is known about the host of one node.
type location struct {
	label   string
	seen    []netip.Addr // where this node has heard or reached it
	claimed []netip.Addr // seen, and the addresses that it announces
}

// mayShareHost reports whether two nodes may run on one host. A host can have several addresses, but
// two announced ones prove nothing, because many hosts have the same one for a container bridge.
func (a *location) mayShareHost(b *location) bool {
	return overlaps(a.seen, b.claimed) || overlaps(b.seen, a.claimed)
}

func overlaps(a, b []netip.Addr) bool {
	return slices.ContainsFunc(a, func(addr netip.Addr) bool { return slices.Contains(b, addr) })
}

// checkKeys warns about each key that is in use on more than one host.
func checkKeys(node *zyre.Node, r *zyre.Report) {
	if guard := hooks.Guard(node); guard != nil {
		findSharedKeys(r, guard.Key)
	}
}

// findSharedKeys implements checkKeys. keyOf returns the authenticated key of a node, including this one.
func findSharedKeys(r *zyre.Report, keyOf func(zyre.ID) curve.Key) {
	here := &location{label: "this host"}
	for _, p := range prefixes(r, false) {
		here.claimed = append(here.claimed, p.Addr())
	}
	users := map[string][]*location{keyOf(r.ID).String(): {here}}
	members := map[string]string{}
	for _, p := range connectedPeers(r) {
		key := keyOf(p.ID)
		if at := locate(&p, here); at != nil && !key.IsZero() {
			users[key.String()] = append(users[key.String()], at)
			members[key.String()] = p.Member
		}
	}
	for _, key := range slices.Sorted(maps.Keys(users)) {
		hosts := distinctHosts(users[key])
		if len(hosts) < 2 {
			continue
		}
		what := "The key " + key
		if members[key] != "" {
			what = "The key of " + members[key]
		}
		text := fmt.Sprintf("%s is in use on %d hosts: %s.", what, len(hosts), joinLimited(hosts))
		addWarning(r, zyre.Finding{Severity: zyre.Warning, Code: "shared-key", Text: text, Advice: sharedKeyAdvice})
	}
}

// locate returns the location of a peer: here if it runs on this host, and nil if that is unknown.
func locate(p *zyre.PeerReport, here *location) *location {
	at := &location{seen: addressesOf(p.Endpoint)}
	for _, heard := range p.Heard {
		at.seen = append(at.seen, addressesOf(heard.Address)...)
	}
	at.claimed = slices.Concat(at.seen, addressesOf(p.Offered...))
	switch {
	case len(at.seen) == 0:
		return nil
	case slices.ContainsFunc(at.seen, netip.Addr.IsLoopback) || overlaps(at.seen, here.claimed):
		return here
	}
	at.label = fmt.Sprintf("%s at %s", console.NameWithID(p.Name, p.ID), at.seen[0])
	return at
}

// addressesOf returns the IP addresses in endpoints or plain addresses, and skips host names.
func addressesOf(texts ...string) (addrs []netip.Addr) {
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

// distinctHosts returns the label of one node for each host.
func distinctHosts(nodes []*location) (labels []string) {
	for i, node := range nodes {
		isKnown := func(earlier *location) bool { return earlier == node || earlier.mayShareHost(node) }
		if !slices.ContainsFunc(nodes[:i], isKnown) {
			labels = append(labels, node.label)
		}
	}
	return labels
}
