package zyre

import (
	"cmp"
	"strings"

	"github.com/zyremesh/go-zyre/zre"
)

// parseAdvertised parses an entry of Config.Advertise. For the port *, it returns port 0,
// which fillAdvertisedPorts replaces once the inbox is open.
func parseAdvertised(text string) (zre.Endpoint, error) {
	if host, usesInboxPort := strings.CutSuffix(text, ":*"); usesInboxPort {
		if ep, err := zre.ParseEndpoint(host + ":1"); err == nil {
			return zre.Endpoint{Host: ep.Host}, nil
		}
	}
	return parseEndpoint(text)
}

// fillAdvertisedPorts gives the port of the inbox to the endpoints that have none.
func fillAdvertisedPorts(endpoints []zre.Endpoint, inboxPort uint16) {
	for i := range endpoints {
		endpoints[i].Port = cmp.Or(endpoints[i].Port, inboxPort)
	}
}
