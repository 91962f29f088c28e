package bridge

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service"
)

const maxSite = 64 // bytes

// Config configures a bridge. All bridges of a site must use the same Site, Cluster, Groups, Export and
// Import.
type Config struct {
	URL     string        // URL of the NATS server: nats://host:4222, or tls://user:password@host:4222
	Site    string        // unique name of this site, 1 to 64 bytes
	Groups  []string      // groups whose shouts are forwarded; must not begin with "@"
	Export  []string      // services of this mesh that other sites may call
	Import  []string      // services of other sites that this mesh may call
	Cluster string        // namespace that isolates sets of sites sharing one server
	Options []nats.Option // connection options, such as nats.UserCredentials and nats.RootCAs
	Logger  *slog.Logger  // default: the node's logger
}

// Check returns an error if the configuration is invalid.
func (c *Config) Check() error {
	if c.Site == "" || len(c.Site) > maxSite {
		return fmt.Errorf("site %q: expected a name of 1 to %d bytes", c.Site, maxSite)
	}
	if len(c.Groups)+len(c.Export)+len(c.Import) == 0 {
		return errors.New("nothing to bridge: specify a group, or a service to export or import")
	}
	for _, g := range c.Groups {
		if g == "" || len(g) > 255 || strings.HasPrefix(g, naming.ServiceGroup) {
			return fmt.Errorf("group %q: expected 1 to 255 bytes that do not begin with @", g)
		}
	}
	for _, name := range slices.Concat(c.Export, c.Import) {
		if err := service.CheckName(name); err != nil || strings.ContainsAny(name, "./") {
			return fmt.Errorf("service %q: expected 1 to 64 letters, digits, - and _; shared maps and leases cannot be bridged", name)
		}
	}
	return nil
}
