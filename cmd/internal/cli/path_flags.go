package cli

import (
	"net/netip"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// PathFlags are the flags that decide how a node and its peers reach each other.
type PathFlags struct {
	advertise []string
	noReverse bool
	relay     bool
}

// PathFlagNames lists the flags of PathFlags.
var PathFlagNames = []string{"advertise", "relay", "no-reverse"}

// Add registers the flags with cmd.
func (f *PathFlags) Add(cmd *cobra.Command) {
	fs := cmd.Flags()
	fs.Var((*listValue)(&f.advertise), "advertise", "tell peers to connect to this `address`, for "+
		"example behind NAT: host:port, or only a host if the port is the listening port; may be "+
		"repeated")
	fs.BoolVar(&f.relay, "relay", false, "act as a relay: introduce peers to each other, and "+
		"forward traffic between those that cannot connect directly")
	fs.BoolVar(&f.noReverse, "no-reverse", false, "if a peer cannot connect to this node, do not "+
		"work around that by opening the connection from this side")
	BindVariables(cmd, "relay", "no-reverse")
}

// Apply copies the flags to cfg. It returns a UsageError for an invalid address.
func (f *PathFlags) Apply(cfg *zyre.Config) error {
	cfg.Relay = f.relay
	cfg.NoReverse = f.noReverse
	for _, address := range f.advertise {
		endpoint := advertisedEndpoint(address)
		if (zyre.Config{Advertise: []string{endpoint}}).Check() != nil {
			return console.Usagef("--advertise %q: expected a host or host:port that peers can dial, such as 192.0.2.7:41000", address)
		}
		cfg.Advertise = append(cfg.Advertise, endpoint)
	}
	return nil
}

// advertisedEndpoint converts host, host:port or tcp://host:port to an entry of
// Config.Advertise. It returns "" for a port without a host, and for a wildcard address.
func advertisedEndpoint(address string) string {
	address = CleanAddress(address)
	host := address
	port := "*"
	if ip, err := netip.ParseAddr(address); err == nil && ip.Is6() {
		host = "[" + address + "]"
	} else if i := strings.LastIndexByte(address, ':'); i >= 0 && !strings.HasSuffix(address, "]") {
		host = address[:i]
		port = address[i+1:]
	}
	ip, _ := netip.ParseAddr(strings.Trim(host, "[]")) // a host name gives the zero address
	isNumber := strings.Trim(host, "0123456789") == ""
	if isNumber || host == "*" || ip.IsUnspecified() {
		return ""
	}
	return "tcp://" + host + ":" + port
}
