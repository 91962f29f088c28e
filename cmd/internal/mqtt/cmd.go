package mqtt

import (
	"cmp"
	"context"
	"math"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/service"
)

// command contains the flags of "mqtt".
type command struct {
	flags      cli.MeshFlags
	cfg        Config
	bufferSize int64
}

// NewCommand returns the command "mqtt".
func NewCommand() *cobra.Command {
	c := &command{flags: cli.MeshFlags{Discard: true}}
	cmd := &cobra.Command{
		Use:   "mqtt --broker URL [--export FILTER]... [--import FILTER]...",
		Short: "Bridge topics, maps and presence to an MQTT broker",
		Long: `Forward messages between this mesh and an MQTT 5 broker. --export selects the
topics to send to the broker, and --import selects the topics to receive from
it. Messages never loop, even if the filters overlap.

A value that a node retains is exported with the retain flag. --import-retained
is like --import, but also imports the messages that the broker retains, and
retains them on the mesh for subscribers that start later.

With --map NAME, each key of that shared map is published to the broker as the
retained topic NAME/KEY; MQTT clients cannot change the map. The retained topics
zyre/nodes/NAME and zyre/bridges/NAME report whether each node and bridge is
"online" or "offline".

The bridge waits for a broker that is not up yet, reconnects with backoff, and
buffers messages in the meantime. Pass a password with --password-file or in
MQTT_PASSWORD, never in the URL. A bridge with credentials needs a secure mesh:
see "zyre roster --help".`,
		Example: `  zyre mqtt --broker mqtt://localhost --export 'home/#' --import 'cmd/#'
  zyre mqtt --broker mqtt://localhost --name gateway --map settings
  zyre mqtt --broker mqtts://broker.lan --tlsca ca.pem --export '#' \
      --user mesh --password-file mqtt.password`,
		Args: cli.RejectArguments("accepts no arguments: pass the URL with --broker, and repeat --export or --import for each filter"),
		RunE: c.run,
	}
	fs := cmd.Flags()
	broker := &c.cfg.Broker
	fs.StringVar(&broker.URL, "broker", "", "`URL` of the broker: mqtt://HOST[:PORT], or mqtts://\nfor TLS")
	fs.StringArrayVar(&c.cfg.Export, "export", nil, "send topics that match this `filter` to the broker;\nmay be repeated")
	fs.StringArrayVar(&c.cfg.Import, "import", nil, "send topics that match this `filter` to the mesh;\nmay be repeated")
	fs.StringArrayVar(&c.cfg.ImportRetained, "import-retained", nil, "like --import, but also import the retained messages\nthat match this `filter`, and retain them on the mesh")
	cli.NamesVar(fs, &c.cfg.Maps, "map", "", "mirror the shared map with this `name` as retained\ntopics; may be repeated")
	fs.StringVar(&c.cfg.Prefix, "prefix", DefaultPrefix, "`topic` prefix for the online/offline status topics")
	cli.IntVar(fs, &c.cfg.MaxMessages, "buffer", DefaultMaxMessages, "buffer up to `N` messages in each direction").Positive()
	cli.SizeVar(fs, &c.bufferSize, "buffer-size", "64MiB", "maximum `size` of the buffered messages in each direction")
	fs.StringVar(&broker.User, "user", "", "user `name` at the broker ($MQTT_USER)")
	cli.PathVar(fs, &broker.PasswordFile, "password-file", "read the password from this `file`\n(default: the value of $MQTT_PASSWORD)")
	cli.PathVar(fs, &broker.CAFile, "tlsca", "trust only the certificate authorities in this `file`")
	cli.PathVar(fs, &broker.CertFile, "tlscert", "authenticate with the certificate in this `file`")
	cli.PathVar(fs, &broker.KeyFile, "tlskey", "`file` with the private key of --tlscert")
	fs.StringVar(&broker.ClientID, "client-id", "", "MQTT client `ID`, which must be unique at the broker\n(default: derived from the node's ID)")
	c.flags.Add(cmd)
	return cmd
}

func (c *command) run(cmd *cobra.Command, _ []string) error {
	lifecycle.PrintsDiagnostics(cmd.Context())
	if err := c.check(); err != nil {
		return err
	}
	for _, filters := range [][]string{c.cfg.Export, c.cfg.Import, c.cfg.ImportRetained} {
		if err := console.UnescapeFilters(filters); err != nil {
			return err
		}
	}
	c.cfg.Started = time.Now().UnixNano()
	c.flags.ExtraHeaders = map[string]string{Header: c.cfg.Header()}
	c.flags.Delivery = new(lifecycle.Delivery)
	return c.flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		out.ReadyLine(m.Node())
		if err := out.Flush(); err != nil {
			return err
		}
		return Run(ctx, m, c.flags.Delivery, &c.flags.Shutdown, c.cfg, out, cmd.ErrOrStderr())
	})
}

// check completes the configuration from the environment, and validates it.
func (c *command) check() error {
	broker := &c.cfg.Broker
	if broker.URL == "" {
		return console.Usagef("--broker is required: pass the URL of the MQTT broker, such as mqtt://localhost")
	}
	if err := c.flags.RejectLeaf("a leaf cannot be a bridge, because it misses the topics and bridges of other leaves"); err != nil {
		return err
	}
	c.cfg.MaxBytes = int(min(c.bufferSize, math.MaxInt/2))
	broker.Password = os.Getenv("MQTT_PASSWORD")
	if err := c.cfg.Check(); err != nil {
		return &console.UsageError{Err: err}
	}
	// Check has set the user if the URL contains one.
	broker.User = cmp.Or(broker.User, os.Getenv("MQTT_USER"))
	if broker.hasCredentials() {
		return c.flags.RefuseOpenMesh("a stranger could use your credentials for the broker through this bridge")
	}
	return nil
}
