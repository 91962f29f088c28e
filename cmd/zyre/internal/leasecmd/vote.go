package leasecmd

import (
	"context"
	"errors"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
)

func newVote() *cobra.Command {
	var flags cli.MeshFlags
	var file string
	cmd := &cobra.Command{
		Use:   "vote NAME",
		Short: "Vote on who holds a lease",
		Long: `Grant a lease to one node at a time. The promises are kept in a file, and this
node's ID beside it: both can move to another computer together, but must never
run twice. Never restore them from a backup.

The exit code is 1 if no rule of the roster lets this member vote. A voter that
loses the right later warns, and promises nothing until it has it again.`,
		Example: `  zyre lease vote backup`,
		Args:    cli.Wants(1, 1, "NAME"),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			if err := checkName(name); err != nil {
				return err
			}
			if file == "" {
				file = name + ".lease"
			}
			if exists(file+".id") && !exists(file) {
				cmd.PrintErrf("%s is missing, though this node has voted before: epochs may repeat. If it is lost, stop all voters and holders, and copy the file with the greatest first number among the other voters.\n", file)
			}
			flags.Discard = true
			flags.DefaultIDFile(file + ".id")
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				v, err := lease.Vote(m, name, file)
				if err != nil {
					return err
				}
				out.Linef("votes for %s: --voter %s", name, m.Node().ID())
				if err := out.Flush(); err != nil {
					return err
				}
				err = awaitEnd(ctx, hooks.Guard(m.Node()), name)
				return errors.Join(err, lifecycle.CloseInTime(v))
			})
		},
	}
	cli.PathVar(cmd.Flags(), &file, "file", "keep the promises in this `file` (default: NAME.lease)")
	flags.Add(cmd)
	return cmd
}

// awaitEnd waits until ctx ends. It returns a refusal earlier if the roster that the node has
// started with was out of date.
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
