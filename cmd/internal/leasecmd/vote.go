package leasecmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/lease"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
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
next to it. If a holder uses the lease's record, a third file has this voter's
copy. You can move the files to another machine together, but never run two
voters from them, and never restore one voter from a backup. A voter that has
its ID but has lost its votes does not start.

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
			file = cmp.Or(file, name+".lease")
			idFile := file + ".id"
			hasStarted := false
			if exists(idFile) {
				if err := requireState(file, idFile); err != nil {
					return err
				}
			} else if !exists(file) {
				if err := createState(file); err != nil {
					return err
				}
				defer func() {
					if !hasStarted && !exists(idFile) { // The flags were invalid.
						_ = disk.OS.Remove(file)
					}
				}()
			}
			lifecycle.PrintsDiagnostics(cmd.Context())
			flags.Discard = true
			flags.DefaultIDFile(idFile)
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				hasStarted = true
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

// createState writes the state of a voter that has never voted. It must be on disk before the ID is, because an ID
// alone means that the votes were lost.
func createState(file string) error {
	path, err := disk.PrepareStore(file)
	if err == nil {
		err = disk.Create(path, 0o600, fmt.Appendf(nil, "0 0 %s\n", zyre.ID{}))
	}
	return err
}

// requireState returns an error if the state file of a known voter is missing. Starting again at epoch 0 could repeat
// a fencing token.
func requireState(file, idFile string) error {
	path, err := disk.PrepareStore(file)
	if err != nil {
		return err
	}
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return nil // lease.Vote explains any other error
	}
	return fmt.Errorf("%s is missing, and without it this voter could repeat a fencing token (epoch): stop all voters and holders, "+
		"and copy it from the voter whose file starts with the highest number; to start as a new voter instead, remove %s", file, idFile)
}

// awaitEnd waits until ctx is done. It returns early with an error if the node started with an
// outdated roster and the current one does not allow it to vote.
func awaitEnd(ctx context.Context, guard *access.Guard, name string) error {
	lookup.AwaitRoster(ctx, guard)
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
