package leasecmd

import (
	"context"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
)

func newVote() *cobra.Command {
	var flags cli.MeshFlags
	var file string
	cmd := &cobra.Command{
		Use:   "vote NAME",
		Short: "Run a voter for a lease",
		Long: `Run a voter for the lease NAME, and print the ID to pass to "zyre lease hold
--voter". Three or five voters together grant the lease to one node at a time.

The voter records its votes in a file, and stores its node ID in a second file
next to it. You can move both files to another machine together, but never run
two voters from them, and never restore them from a backup.

The exit code is 1 if the roster does not allow this member to vote. A running
voter that loses this permission logs a warning and stops voting until the
permission is restored.`,
		Example: `  zyre lease vote backup`,
		Args:    cli.Wants(1, 1, "NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			if err := checkName(name); err != nil {
				return err
			}
			if err := flags.RejectLeaf("a leaf cannot vote, because other leaves cannot reach it"); err != nil {
				return err
			}
			if file == "" {
				file = name + ".lease"
			}
			if exists(file+".id") && !exists(file) {
				cmd.PrintErrf("%s is missing, though this node has voted before: fencing tokens (epochs) might repeat. If the file is "+
					"lost, stop all voters and holders, then copy it from the voter whose file starts with the highest number.\n", file)
			}
			lifecycle.PrintsDiagnostics(cmd.Context())
			flags.Discard = true
			flags.DefaultIDFile(file + ".id")
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				v, err := lease.Vote(m, name, file)
				if err != nil {
					return err
				}
				out.Linef("voting on the lease %s; pass this to zyre lease hold: --voter %s", name, m.Node().ID())
				if err := out.Flush(); err != nil {
					return err
				}
				err = awaitEnd(ctx, hooks.Guard(m.Node()), name)
				return errors.Join(err, lifecycle.CloseInTime(v))
			})
		},
	}
	cli.PathVar(cmd.Flags(), &file, "file", "record the votes in this `file` (default: NAME.lease)")
	flags.Add(cmd)
	return cmd
}

// awaitEnd waits until ctx is done. It returns early with an error if the node started with an
// outdated roster and the current one does not allow it to vote.
func awaitEnd(ctx context.Context, guard *access.Guard, name string) error {
	if guard != nil {
		select {
		case <-guard.Settled():
		case <-ctx.Done():
		}
	}
	if err := guard.OwnRefusal(access.Vote, name); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
