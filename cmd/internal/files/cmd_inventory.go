package files

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/service"
)

// NewInventory returns the command "inventory".
func NewInventory() *cobra.Command {
	flags := cli.MeshFlags{Brief: true, IsClient: true}
	var wait time.Duration
	var all bool
	cmd := &cobra.Command{
		Use:   "inventory",
		Short: "List the files that each receiver has",
		Long: `List the files on each receiver (a node that runs "zyre receive") that is
online. Each row shows a file's SHA-256 digest, when the file last changed (by
the receiver's clock), and the result of the command that the receiver runs for
each file. The result is ok, failed, waiting, refused (the command could not
start), or stored (no command has run).

A receiver lists only the files that you are allowed to publish to it. Receivers
before release 0.3.0 are listed without files. The exit code is 1 if there is
no receiver, or if one that is online does not answer.`,
		Example: `  zyre inventory
  zyre inventory --all --json`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if wait < 0 {
				return console.Usagef("--wait %v: must not be negative", wait)
			}
			flags.Discard = true
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				return runInventory(ctx, m, wait, all, out)
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &wait, "wait", 2*time.Second, "`time` to wait for receivers")
	cmd.Flags().BoolVar(&all, "all", false, "with a roster, also list the members that did not answer")
	flags.Add(cmd)
	return cmd
}
