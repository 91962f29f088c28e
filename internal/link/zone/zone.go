// Package zone handles the zones of link-local IPv6 endpoints. A zone names an interface of this host, so the
// application needs it to dial, and other hosts must never see it.
package zone

import (
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// Strip returns an endpoint of the form tcp://host:port without its zone.
func Strip(endpoint string) string {
	start := strings.IndexByte(endpoint, '%')
	end := strings.LastIndexByte(endpoint, ']')
	if start < 0 || end < start {
		return endpoint
	}
	return endpoint[:start] + endpoint[end:]
}

// IsValid reports whether an endpoint can have the zone name. Windows has interfaces such as "Ethernet 2", which
// zre.ParseEndpoint rejects.
func IsValid(name string) bool {
	_, err := zre.ParseEndpoint("tcp://[fe80::%" + name + "]:1")
	return err == nil
}

// Format returns the text of ep, with its zone if that is valid.
func Format(ep zre.Endpoint) string {
	if _, name, hasZone := strings.Cut(ep.Host, "%"); hasZone && IsValid(name) {
		return ep.Local()
	}
	return ep.String()
}
