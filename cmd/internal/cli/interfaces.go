package cli

import (
	"net/netip"
	"strings"

	"github.com/zyremesh/go-zyre/beacon"
	"github.com/zyremesh/go-zyre/internal/link/netif"
)

// missingInterfaces returns the terms of a selector that match no interface of this host, and the names of its
// interfaces. An interface may appear later, so this is not an error.
func missingInterfaces(selector string) (missing, have []string) {
	ifaces, err := netif.List()
	if err != nil || selector == "" {
		return nil, nil
	}
	for _, ifc := range ifaces {
		have = append(have, ifc.Name)
	}
	for term := range strings.SplitSeq(selector, ",") {
		if term = strings.TrimSpace(term); !strings.HasPrefix(term, "!") && !anyMatches(term, ifaces) {
			missing = append(missing, term)
		}
	}
	return missing, have
}

func anyMatches(term string, ifaces []netif.Interface) bool {
	sel, err := beacon.ParseSelector(term)
	if err != nil {
		return true // reported as an error elsewhere
	}
	for _, ifc := range ifaces {
		addrs := append([]netip.Prefix{{}}, ifc.Addrs...) // a name matches an interface without addresses
		for _, p := range addrs {
			if v, _ := sel.Match(ifc.Name, ifc.Index, p.Addr(), ifc.Loopback()); v == beacon.Named {
				return true
			}
		}
	}
	return false
}
