// Package sites has the command that joins the meshes of several sites: bridge.
package sites

import (
	"context"
	"net/url"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/zyre"
)

// New returns the command "bridge".
func New() *cobra.Command {
	var flags cli.MeshFlags
	var cfg bridge.Config
	var at string
	cmd := &cobra.Command{
		Use:   "bridge --site NAME --group G... --nats URL",
		Short: "Join the meshes of several sites over a NATS server",
		Long: `Pass the shouts of each --group, and the calls of services that are exported and
imported, between this mesh and those of other sites. Everything else stays
local. Run two bridges at each site: one acts, and the other takes over.

With --hub, this command runs the NATS server too: at an address, where anybody
may do everything, or with the configuration file of a NATS server, which can
have a user for each site. Without --site it does nothing else.

The URL may have a user and a password: tls://berlin:PASSWORD@hub:4222. Put it
into the environment variable NATS_URL to keep it out of the list of processes.`,
		Example: `  zyre bridge --hub :4222     # on a host that all sites reach
  zyre bridge --site berlin --group CHAT --nats nats://hub:4222
  zyre bridge --site hamburg --group CHAT --import print --nats nats://hub:4222`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cfg.URL == "" {
				cfg.URL = os.Getenv("NATS_URL")
			}
			cfg.Groups = flags.Groups
			if err := check(&cfg, at); err != nil {
				return err
			}
			if at != "" {
				s, err := startHub(cmd, at)
				if err != nil {
					return err
				}
				defer s.WaitForShutdown()
				defer s.Shutdown()
				if cfg.Site == "" {
					<-cmd.Context().Done()
					return nil
				}
				cfg.Options = append(cfg.Options, nats.InProcessServer(s))
			}
			flags.Limits.EventMsgs = maxWaiting
			return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *cli.Printer) error {
				return run(ctx, cmd, node, out, cfg, flags.LogLevel)
			})
		},
	}
	fs := cmd.Flags()
	fs.StringVar(&cfg.Site, "site", "", "`name` of this mesh; no other site may have it")
	fs.StringVar(&cfg.Cluster, "site-cluster", "", "exchange shouts and calls only with sites that give this\n`name`; --cluster concerns the own mesh alone")
	fs.StringArrayVar(&cfg.Export, "export", nil, "let other sites call this `service`; may be repeated")
	fs.StringArrayVar(&cfg.Import, "import", nil, "call this `service` at other sites while this mesh has\nnone; may be repeated")
	fs.StringVar(&cfg.URL, "nats", "", "`URL` of the NATS server (default: $NATS_URL)")
	cli.PathVar(fs, &at, "hub", "run a NATS server at this `address`, host:port, or with\nthis configuration file")
	flags.Add(cmd)
	return cmd
}

func check(cfg *bridge.Config, hub string) error {
	switch {
	case cfg.Site == "" && hub != "" && len(cfg.Groups)+len(cfg.Export)+len(cfg.Import) == 0:
		return nil
	case cfg.Site == "":
		return cli.Usagef("want --site and the name of this mesh")
	case cfg.URL == "" && hub == "":
		return cli.Usagef("want --nats and the URL of the NATS server, or --hub")
	}
	if _, err := url.Parse(cfg.URL); err != nil {
		return cli.Usagef("--nats: want a URL such as nats://hub:4222") // err may contain the password
	}
	if err := cfg.Check(); err != nil {
		return &cli.UsageError{Err: err}
	}
	return nil
}

// maxWaiting is how many shouts of the mesh may wait for the bridge. They delay those of
// others when a member sends more than can cross.
const maxWaiting = 2048

// watchTime is how often the command checks whether its bridge is active.
const watchTime = 100 * time.Millisecond

func run(ctx context.Context, cmd *cobra.Command, node *zyre.Node, out *cli.Printer, cfg bridge.Config, level string) (err error) {
	if cfg.Logger, err = cli.NewLogger(cmd.ErrOrStderr(), level); err != nil {
		return err
	}
	br, err := bridge.Connect(ctx, node, cfg)
	if err != nil {
		return err
	}
	say(out, cfg.Site, "STANDBY")
	acting := false
	for t := time.NewTicker(watchTime); ctx.Err() == nil; {
		select {
		case <-ctx.Done():
			t.Stop()
		case <-t.C:
			if now := br.Acting(); now != acting {
				acting = now
				say(out, cfg.Site, map[bool]string{true: "ACTING", false: "STANDBY"}[now])
			}
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), cli.CloseTimeout)
	defer cancel()
	return br.Close(last)
}

func say(out *cli.Printer, site, state string) {
	words := map[string]string{"ACTING": "this bridge passes the shouts of", "STANDBY": "this bridge stands by for"}
	out.Linef("%s %s %s", out.Clock(), words[state], cli.Escape(site))
	out.Object(struct {
		Type string `json:"type"`
		Site string `json:"site"`
	}{state, site})
	_ = out.Flush() // reported at the end
}

func listening(cmd *cobra.Command, url string, open bool) {
	cmd.PrintErrf("zyre: the NATS server listens at %s\n", url)
	if open {
		cmd.PrintErrln("zyre: it has no users: anybody who reaches this port may do everything; see --hub FILE")
	}
}
