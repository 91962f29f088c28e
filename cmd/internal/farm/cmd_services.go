package farm

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/clock"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/service"
)

// NewServices returns the command "services".
func NewServices() *cobra.Command {
	flags := cli.MeshFlags{Brief: true, IsClient: true}
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "services",
		Short: "List the services on the mesh, with call statistics",
		Long: `List each instance of each service, with its number of calls and failures and
its average processing time. A dash means that the node does not report a value.
Nodes that the roster does not allow to serve a service are omitted.`,
		Example: `  zyre services
  zyre services --json`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			flags.Discard = true
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				if err := clock.Sleep(ctx, wait); err != nil {
					return err
				}
				lookup.AwaitListed(ctx, m.Node(), cmd.ErrOrStderr(), wait, lookup.WithGroups(offersService))
				return printServices(out, CollectServices(ctx, m), lookup.LeafHint(m.Node()))
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &wait, "wait", 2*time.Second, "`time` to wait for nodes")
	flags.Add(cmd)
	return cmd
}

// offersService reports whether a node in these groups offers a service.
func offersService(groups []string) bool {
	return slices.ContainsFunc(groups, func(g string) bool { return strings.HasPrefix(g, naming.ServiceGroup) })
}

func printServices(out *console.Printer, all []OfferedService, hint string) error {
	if len(all) == 0 {
		out.Linef("no node offers a service%s", hint)
	}
	table := tabwriter.NewWriter(out.W, 0, 0, 2, ' ', 0)
	if !out.JSON && len(all) > 0 {
		_, _ = fmt.Fprintln(table, "SERVICE\tNODE\tVERSION\tCALLS\tFAILED\tAVERAGE") // the error sticks to out
	}
	for _, o := range all {
		if out.Object(o); out.JSON {
			continue
		}
		calls, failed, average := o.Figures()
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", console.Escape(o.Service), o.Label, console.Cell(console.Escape(o.Version)), calls, failed, average)
	}
	return table.Flush()
}
