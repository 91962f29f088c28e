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

// NewPublish returns the command "publish".
func NewPublish() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var p publish.Options
	cmd := &cobra.Command{
		Use:   "publish FILE... | FILE NAME",
		Short: "Send files to all receivers",
		Long: `Send files and directories to all receivers (zyre receive, and programs that use
package content), or with --group to the members of groups. In directories, it
skips hidden files, backups, links to directories, devices, unreadable files and
unsupported names, and lists them on standard error. It never sends roster
directories or the keys and passphrase in use. It does not read .gitignore.

Each file keeps its name. For another name, which may have slashes, use --as, or
pass it as the second argument, which is used as a name unless that file exists.

The command exits when every receiver has the files. With --stay it continues:
receivers that connect later get them too, and all get the changes and deletions
of these files. New names in a directory are skipped, so a renamed file is only
deleted. To follow a whole directory, use zyre filemq server.

The exit code is 1 if no receiver connects within --wait, if nobody got a file,
or if a file was skipped because it is unreadable, its name is unsupported, or
no rule of the roster lets this member publish it.

With --expect, it also waits for the named devices, or for all members that have
a role, and exits with 1 unless each has confirmed the files. It waits --wait
for a device that is offline, and as long as a transfer or command runs. With
--stay, the exit code reflects the state at the interruption.

If a receiver has a command (zyre receive DIR -- COMMAND), publish waits for it,
and exits with 1 if it fails. Give all versions of firmware one name with --as:
this enables delta updates, and you roll back by publishing the old version.
Under a name of its own, a version that was installed once is not run again.

A publish without --stay, with --force, or with changed content is a new
publication: it replaces what receivers have, and retries a failed command.
Restarting --stay is not: a receiver that has a newer version, or one that may
be newer, keeps it and reports a conflict. The counter that orders publications
is stored in your configuration directory.

With --role and --stay, the members with that role stay on this version,
including those that join later. zyre inventory shows what each device has.

With --to, only that peer gets the files. The command waits until the peer is
online and accepts files, and exits when it has them. A name that is listed in
the roster or --allow matches only the peer with the listed key.

With a passphrase and no --cert, the command keeps a key in your configuration
directory, by which receivers recognize a new version as yours.

An interrupted transfer resumes when you start it again. Receivers may also
complete it from each other: to withdraw it, publish another version.`,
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
	cmd.Flags().StringVar(&p.As, "as", "", "`name` for the file or directory at the receivers")
	cmd.Flags().StringVar(&p.To, "to", "", "send to this `peer` only, a name or an ID, and wait until it\nis online")
	cmd.Flags().StringArrayVar(&p.Expect, "expect", nil, "fail unless this `device`, or all with this role, confirm;\nmay be repeated, or a list with commas")
	cmd.Flags().BoolVar(&p.Stay, "stay", false, "continue until interrupted")
	cmd.Flags().StringVar(&p.Role, "role", "", "send only to the members with this `role`, and expect\nall of them")
	cmd.Flags().BoolVar(&p.Force, "force", false, "with --stay, count as a new publication even if the\nfiles are unchanged")
	cli.DurationVar(cmd.Flags(), &p.Wait, "wait", 3*time.Second, "`time` to wait for the first receiver; unless given, 30s\nwith --expect or --role, and unlimited with --to")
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
