// Package gossipcmd defines the command "gossip", which runs and inspects a discovery hub.
package gossipcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// New returns the command "gossip".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "gossip serve|show",
		Short: "Connect nodes where beacons do not reach",
		Long: `Gossip is how nodes find each other without UDP: they connect to a hub, with
--gossip-connect, and learn from it where the others are. Any node is a hub
with --gossip-bind; "serve" is one that takes no other part in the mesh. Hubs
and nodes of CZMQ and Zyre in C work with these.`,
		Example: `  zyre gossip serve                                      # on the server
  zyre chat --gossip-connect tcp://server.example:5670   # anywhere
  zyre gossip show tcp://server.example:5670             # what does it know?`,
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return console.Usagef("%s wants serve or show", cmd.CommandPath())
			}
			return cli.NoSuchCommand(cmd, args)
		},
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newGossipServe(), newGossipShow())
	return cmd
}

// jsonFind is a line of "zyre gossip serve --json".
type jsonFind struct {
	Type     string `json:"type"`
	Peer     string `json:"peer,omitempty"`
	Endpoint string `json:"endpoint,omitempty"`
	Key      string `json:"key,omitempty"`
}

// printFind prints a node that a hub has heard of.
func printFind(p *console.Printer, f *zyre.GossipFind) {
	j := jsonFind{Type: "FOUND", Peer: f.ID.String(), Endpoint: f.Endpoint.String(), Key: f.Key}
	if f.Gone {
		j = jsonFind{Type: "GONE", Peer: f.ID.String()}
	}
	p.Object(j)
	p.Linef("%s %-7s %s", p.Clock(), j.Type, strings.TrimSpace(console.ShortID(f.ID)+" "+j.Endpoint))
}
