package meshcmd

import (
	"context"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/base/order"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zyre"
)

// NewPeers returns the command "peers".
func NewPeers() *cobra.Command {
	flags := cli.MeshFlags{Brief: true, IsClient: true}
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "peers",
		Short: "List the peers in the mesh",
		Long: `Join the mesh, discover peers for the time given by --wait, and list them.
The command waits up to 10 seconds longer for nodes that are still connecting,
and names those that do not answer in a warning.

In the table, NAME is chosen by the peer and is not verified. In a secure mesh,
MEMBER and ROLES show the peer's authenticated identity. RTT is the most
recently measured round-trip time. PATH shows how the peer is connected: direct,
reverse (only one side can open connections) or relay:NAME (through the node
NAME). KIND marks leaves, which are listed after the other peers, by name.`,
		Example: `  zyre peers
  zyre peers --wait 500ms --interface lo
  zyre peers --json | jq -r 'select(.type == "PEER").name'`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
				round, cancel := context.WithTimeout(ctx, wait)
				defer cancel()
				err := console.Follow(round, node, out, func(*zyre.Event) error { return nil })
				if err != nil {
					return err
				}
				lookup.AwaitListed(ctx, node, cmd.ErrOrStderr(), wait, nil)
				peers := node.Peers()
				if out.JSON {
					for _, p := range peers {
						out.Object(console.JSONPeerOf(p, console.PeerIdentity(node, p)))
					}
					return nil
				}
				if len(peers) == 0 && ctx.Err() != nil {
					out.Linef("No peers found yet.")
					return nil
				}
				if len(peers) == 0 {
					out.Linef("No peers found within %v.", wait)
					return nil
				}
				return writePeers(out.W, node, peers)
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &wait, "wait", 2*time.Second, "`time` to listen before printing")
	flags.Add(cmd)
	return cmd
}

// leavesLast orders leaves by name, after the other peers.
func leavesLast(a, b zyre.Peer) int {
	if a.Leaf && b.Leaf {
		return strings.Compare(a.Name, b.Name)
	}
	return strings.Compare(console.KindLabel(a.Leaf), console.KindLabel(b.Leaf))
}

func writePeers(w io.Writer, node *zyre.Node, peers []zyre.Peer) error {
	rows := [][]string{{"ID", "NAME", "ENDPOINT", "GROUPS", "HEADERS", "STATE", "RTT", "PATH"}}
	order.SortStable(peers, leavesLast)
	var members, roles, kinds []string
	for _, p := range peers {
		identity := console.PeerIdentity(node, p)
		members = append(members, console.Escape(identity.Member))
		roles = append(roles, console.Escape(strings.Join(identity.Roles, ",")))
		kinds = append(kinds, console.KindLabel(p.Leaf))
		headers := make([]string, 0, len(p.Headers))
		for _, k := range slices.Sorted(maps.Keys(p.Headers)) {
			// Every roster member has these headers, so they add nothing to its name.
			isRosterHeader := k == zre.KeyHeader || k == access.RosterHeader || k == access.FixedPortHeader
			isImplied := identity.Member != "" && isRosterHeader
			if !isImplied && k != naming.LeafHeader {
				headers = append(headers, console.Escape(k)+"="+console.Escape(p.Headers[k]))
			}
		}
		rtt := "-"
		if p.RTT > 0 {
			rtt = console.FormatDuration(p.RTT)
		}
		rows = append(rows, []string{console.ShortID(p.ID), console.Cell(console.Escape(p.Name)),
			console.Escape(p.Endpoint), console.Cell(console.Escape(strings.Join(console.TalkGroups(p.Groups), " "))),
			console.Cell(strings.Join(headers, " ")), console.StateWord(p.State), rtt, console.PathText(node, p)})
	}
	rows = console.WithColumn(rows, 2, "KIND", kinds)
	rows = console.WithColumn(rows, 2, "ROLES", roles)
	rows = console.WithColumn(rows, 2, "MEMBER", members)
	return console.WriteTable(w, rows, console.ColumnsOf(rows[0], "NAME", "MEMBER", "ROLES", "GROUPS", "HEADERS", "PATH")...)
}
