// Package publishcmd defines the command "publish", its counterpart "receive", and "inventory".
package publishcmd

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/publish"
	"github.com/zyremesh/go-zyre/internal/app/rollout"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// expectWait is the default of --wait with --expect.
const expectWait = 30 * time.Second

const publishHelp = `Send files and directories to all receivers: nodes that run zyre receive, and
programs that use the Go package "content". With --group, send only to the
members of that group. The command exits when every receiver has the files.

Inside a directory, publish skips hidden files, backups, links to directories,
device files, unreadable files and files with unsupported names, and lists them
on standard error. It never sends roster directories, or the keys and passphrase
that this node uses. It does not read .gitignore.

Receivers store each file under its original name. To choose a different name,
use --as NAME. The name can contain slashes. "publish FILE NAME" does the same,
but if a file called NAME exists, both files are published instead.

With --stay, publish keeps running. It sends the files to receivers that connect
later, and updates all receivers when you change or delete one of the files.
Files that you add to a directory later are not sent, so renaming a file only
deletes the receivers' copies. To mirror a whole directory, use zyre filemq
server.

With --to, only one peer gets the files. The command waits until that peer is
online and has received them. If the name is listed in the roster or in --allow,
the peer must authenticate with the listed key.

With --expect, publish also waits for specific devices to confirm the files.
Pass device names, or a role to expect every member with that role. --wait
limits the wait for an offline device, but not for a transfer or a receiver's
command that is still running. With --stay, the exit code depends on which
devices have confirmed when you stop publish.

With --role and --stay, publish keeps every member with that role on this
version, including members that join later. zyre inventory lists the files on
each device.

A receiver can run a command for each file (zyre receive DIR -- COMMAND), and
publish waits for the result. For firmware, use --as to give every version the
same name. This enables delta updates, and lets you roll back by publishing the
old version. If each version has a different name, rolling back does not work,
because receivers do not rerun COMMAND for a file that they already installed.

Each run of publish normally counts as a new publication: it replaces the
receivers' version, and makes them retry a failed COMMAND. The exception is
restarting publish --stay with unchanged files. In that case, a receiver whose
version is newer, or might be newer, keeps its version and reports a conflict.
Add --force to make such a restart count as a new publication.

Your configuration directory stores a counter that tells receivers which
publication is newer. If you use a passphrase without --cert, that directory
also stores a key that identifies you as the same publisher in later runs.

To resume an interrupted transfer, run publish again. Stopping publish does not
withdraw a file, because receivers might finish downloading it from each other.
To withdraw a file, publish another version.

The exit code is 1 in each of these cases:

  - No receiver connected within --wait.
  - One of the files reached no receiver.
  - A file was skipped because it is unreadable or has an unsupported name.
  - The roster's rules do not allow this member to publish one of the files.
  - An argument is a key, a passphrase file or a roster directory.
  - A device selected by --expect or --role did not confirm the files.
  - A receiver's COMMAND failed.`

// NewPublish returns the command "publish".
func NewPublish() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var p publish.Options
	cmd := &cobra.Command{
		Use:   "publish FILE... | FILE NAME",
		Short: "Send files to all receivers",
		Long:  publishHelp,
		Example: `  zyre publish holiday.mp4
  zyre publish *.jpg
  zyre publish build/app.tar.gz --as releases/app-1.2.tar.gz --group DEPLOY
  zyre publish config.json --stay       # and its changes
  zyre publish holiday.mp4 --to ann     # waits if she is offline
  zyre publish fw-1.2.bin --as fw.bin --expect sensor --wait 5m
  zyre publish fw.bin --role sensor --stay`,
		Args:        cli.Wants(1, -1, "FILE..., or FILE NAME"),
		Annotations: map[string]string{cli.PublishesFiles: ""},
		RunE:        func(cmd *cobra.Command, args []string) error { return runPublish(cmd, &flags, p, args) },
	}
	cmd.Flags().StringVar(&p.As, "as", "", "`name` under which receivers store the file or directory")
	cmd.Flags().StringVar(&p.To, "to", "", "send only to this `peer` (a name or ID), waiting for it\nto come online")
	cmd.Flags().StringArrayVar(&p.Expect, "expect", nil, "fail unless this `device` confirms the files; a role\nselects all of its members; may be repeated or\ncomma-separated")
	cmd.Flags().BoolVar(&p.Stay, "stay", false, "keep running, to send changes and serve new receivers")
	cmd.Flags().StringVar(&p.Role, "role", "", "send only to the members with this `role`, and fail\nunless all of them confirm the files")
	cmd.Flags().BoolVar(&p.Force, "force", false, "with --stay, replace the receivers' version and retry\nfailed commands even if your files are unchanged")
	cli.DurationVar(cmd.Flags(), &p.Wait, "wait", 3*time.Second, "`time` to wait for the first receiver; the default\nchanges to 30s with --expect or --role, and to\nunlimited with --to")
	flags.Add(cmd)
	return cmd
}

// runPublish checks the flags and runs the command.
func runPublish(cmd *cobra.Command, flags *cli.MeshFlags, opt publish.Options, args []string) (err error) {
	if opt.Logger, err = cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel); err != nil {
		return err
	}
	role, err := checkExpect(cmd, &opt)
	if err != nil {
		return err
	}
	flags.ExtraHeaders = map[string]string{rollout.Header: role}
	flags.ExtraGroups = []string{rollout.NumbersGroup}
	opt.Stderr = cmd.ErrOrStderr()
	opt.Secrets = flags.Secrets()
	opt.Groups = flags.Groups
	opt.ToTimeout = publish.Forever
	if cmd.Flags().Changed("wait") {
		opt.ToTimeout = opt.Wait
	}
	job, err := publish.NewJob(args, opt)
	switch {
	case err != nil:
		return err
	case opt.To == "":
		err = flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
			return job.Run(ctx, m, flags.MTU(), transfer.NewPrinter(out, cmd.OutOrStdout()))
		})
	case opt.Stay || len(opt.Groups) > 0:
		return console.Usagef("--to sends to one peer, so it cannot be combined with --stay or --group")
	default:
		err = publishTo(cmd, flags, job)
		for errors.Is(err, letters.ErrInUse) { // two commands have chosen the same outbox
			err = publishTo(cmd, flags, job)
		}
	}
	return cmp.Or(err, job.Omitted())
}

// checkExpect checks --expect and --role, and returns the node's role in roll-outs.
func checkExpect(cmd *cobra.Command, opt *publish.Options) (role string, err error) {
	opt.Expect, err = rollout.SplitExpected(opt.Expect)
	switch {
	case err != nil:
		return "", err
	case opt.Role == "" && cmd.Flags().Changed("role"):
		return "", console.Usagef("--role is empty: pass a role from zyre roster list")
	case opt.Role != "" && opt.To != "":
		return "", console.Usagef("--to sends to one peer, so it cannot be combined with --role")
	case opt.Role == "" && len(opt.Expect) == 0:
		return rollout.AsksCommands, nil
	case opt.To != "":
		return "", console.Usagef("--to already waits for its peer, so it cannot be combined with --expect")
	case !cmd.Flags().Changed("wait"):
		opt.Wait = expectWait
	}
	return rollout.AsksAll, nil
}

// publishTo starts a node with the ID of a free outbox, and sends the files to the peer of --to.
func publishTo(cmd *cobra.Command, flags *cli.MeshFlags, job *publish.Job) error {
	box, err := publish.FindOutbox()
	if err != nil {
		return err
	}
	flags.ID = box.NodeID
	return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		return job.RunTo(ctx, m, box, flags.MTU(), transfer.NewPrinter(out, cmd.OutOrStdout()))
	})
}
