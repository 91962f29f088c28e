package meshcmd

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zyre"
)

// NewGossip returns the command "gossip".
func NewGossip() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "gossip serve|show",
		Short: "Discover nodes on networks without UDP broadcast",
		Long: `Discover nodes on networks that block UDP broadcasts. With gossip, nodes connect
to a discovery server, called a hub, with --gossip-connect, and learn each
other's addresses from it. Any node becomes a hub with --gossip-bind; "zyre
gossip serve" runs a standalone hub. Gossip interoperates with the hubs and
nodes of CZMQ and C Zyre.`,
		Example: `  zyre gossip serve                                      # on the server
  zyre chat --gossip-connect tcp://server.example:5670   # anywhere
  zyre gossip show tcp://server.example:5670             # list known nodes`,
		Args: cli.Subcommand("serve or show"),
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

// printFind prints a node that the hub has discovered or lost.
func printFind(p *console.Printer, f *zyre.GossipFind) {
	j := jsonFind{Type: "FOUND", Peer: f.ID.String(), Endpoint: f.Endpoint.String(), Key: f.Key}
	if f.Gone {
		j = jsonFind{Type: "GONE", Peer: f.ID.String()}
	}
	p.Object(j)
	p.Linef("%s %-7s %s", p.Clock(), j.Type, strings.TrimSpace(console.ShortID(f.ID)+" "+j.Endpoint))
}
