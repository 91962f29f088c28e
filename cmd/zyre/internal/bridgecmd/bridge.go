// Package bridgecmd defines the command "bridge", which joins the meshes of several sites.
package bridgecmd

import (
	"cmp"
	"context"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/bridge"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/natshub"
	"github.com/zyremesh/go-zyre/internal/text/natsurl"
	"github.com/zyremesh/go-zyre/zyre"
)

// command has the flags of "bridge".
type command struct {
	flags cli.MeshFlags
	cfg   bridge.Config
	hub   string
	login login
}

// New returns the command "bridge".
func New() *cobra.Command {
	c := &command{}
	cmd := &cobra.Command{
		Use:   "bridge --site NAME --group G... --nats URL",
		Short: "Join the meshes of several sites over a NATS server",
		Long: `Pass the shouts of each --group, and the calls of services that are exported and
imported, between this mesh and those of other sites. Everything else stays
local. Run two bridges at each site: one acts, and the other takes over. A
bridge waits for a server that is not up yet.

With --hub, this command runs the NATS server too: at an address, where anybody
may do everything, or with the configuration file of a NATS server, which can
have a user for each site. Without --site it does nothing else. SIGHUP reloads
the file.

The URL may have a user and a password: tls://berlin:PASSWORD@hub:4222. Put it
into the environment variable NATS_URL to keep it out of the list of processes.`,
		Example: `  zyre bridge --hub :4222     # on a host that all sites reach
  zyre bridge --site berlin --group CHAT --nats nats://hub:4222
  zyre bridge --site hamburg --group CHAT --import print --nats nats://hub:4222`,
		Args: noArguments,
		RunE: c.run,
	}
	fs := cmd.Flags()
	fs.StringVar(&c.cfg.Site, "site", "", "`name` of this mesh; no other site may have it")
	fs.StringVar(&c.cfg.Cluster, "site-cluster", "", "exchange shouts and calls only with sites that give this\n`name`; --cluster concerns the own mesh alone")
	fs.StringArrayVar(&c.cfg.Export, "export", nil, "let other sites call this `service`; may be repeated")
	fs.StringArrayVar(&c.cfg.Import, "import", nil, "call this `service` at other sites while this mesh has\nnone; may be repeated")
	fs.StringVar(&c.cfg.URL, "nats", "", "`URL` of the NATS server (default: $NATS_URL)")
	cli.PathVar(fs, &c.hub, "hub", "run a NATS server at this `address`, host:port, or with\nthis configuration file")
	c.login.add(fs)
	c.flags.Add(cmd)
	return cmd
}

// noArguments refuses arguments without quoting them, because they may be a URL or a part of a password.
func noArguments(cmd *cobra.Command, args []string) error {
	if len(args) > 0 {
		return console.Usagef("%s takes no arguments: put the URL behind --nats, and in quotes", cmd.CommandPath())
	}
	return nil
}

func (c *command) run(cmd *cobra.Command, _ []string) error {
	c.cfg.URL = cmp.Or(c.cfg.URL, os.Getenv("NATS_URL"))
	c.cfg.Groups = c.flags.Groups
	if err := c.check(cmd); err != nil {
		return err
	}
	if c.hub != "" {
		h, err := natshub.Start(cmd.ErrOrStderr(), c.hub)
		if err != nil {
			return err
		}
		defer h.Close()
		if c.cfg.Site == "" {
			<-cmd.Context().Done()
			return nil
		}
		c.cfg.Options = append(c.cfg.Options, h.InProcess())
	} else {
		defer surviveHangups(cmd)()
	}
	c.flags.Groups = nil // The bridge joins them once it has its server.
	c.flags.Limits.EventMsgs = maxWaiting
	return c.flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) (err error) {
		if c.cfg.Logger, err = cli.NewLogger(cmd.ErrOrStderr(), c.flags.LogLevel); err != nil {
			return err
		}
		br, err := c.connect(ctx, cmd, node, out)
		if ctx.Err() != nil && err != nil {
			return nil // It was interrupted before it began.
		}
		if err != nil {
			return err
		}
		return watch(ctx, br, out, c.cfg.Site)
	})
}

// check checks the flags, and reads the files of the login.
func (c *command) check(cmd *cobra.Command) error {
	cfg := &c.cfg
	switch {
	case cfg.Site == "" && c.hub != "" && len(cfg.Groups)+len(cfg.Export)+len(cfg.Import) == 0:
		if flag := c.login.anyFlag(); flag != "" {
			return console.Usagef("--%s is for the bridge of a --site: the hub has its users and certificates in --hub FILE", flag)
		}
		return nil
	case cfg.Site == "":
		return console.Usagef("want --site and the name of this mesh")
	case cfg.URL == "" && c.hub == "":
		return console.Usagef("want --nats and the URL of the NATS server, or --hub")
	}
	servers, err := natsurl.Parse(cfg.URL)
	if err != nil {
		return console.Usagef("--nats or NATS_URL: %w", err)
	}
	if err := cfg.Check(); err != nil {
		return &console.UsageError{Err: err}
	}
	// The client's own lookup of a name cannot be interrupted.
	cfg.Options = []nats.Option{nats.SkipHostLookup()}
	return c.login.load(cmd, servers.HasUser)
}

// maxWaiting is how many shouts of the mesh may wait for the bridge. They delay those of
// others when a member sends more than can cross.
const maxWaiting = 2048

// watchTime is how often the command checks whether its bridge is active.
const watchTime = 100 * time.Millisecond

// watch prints whether the bridge acts until ctx ends, and closes it.
func watch(ctx context.Context, br *bridge.Bridge, out *console.Printer, site string) error {
	say(out, site, "STANDBY")
	acting := false
	for t := time.NewTicker(watchTime); ctx.Err() == nil; {
		select {
		case <-ctx.Done():
			t.Stop()
		case <-t.C:
			if now := br.Acting(); now != acting {
				acting = now
				say(out, site, map[bool]string{true: "ACTING", false: "STANDBY"}[now])
			}
		}
	}
	last, cancel := context.WithTimeout(context.WithoutCancel(ctx), lifecycle.CloseTimeout)
	defer cancel()
	return br.Close(last)
}

func say(out *console.Printer, site, state string) {
	words := map[string]string{"ACTING": "this bridge passes the shouts of", "STANDBY": "this bridge stands by for"}
	out.Linef("%s %s %s", out.Clock(), words[state], console.Escape(site))
	out.Object(struct {
		Type string `json:"type"`
		Site string `json:"site"`
	}{state, site})
	_ = out.Flush() // reported at the end
}
