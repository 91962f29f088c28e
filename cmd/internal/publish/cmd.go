package publish

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/service"
)

// expectWait is the default of --wait with --expect.
const expectWait = 30 * time.Second

const publishHelp = `Send files and directories to all nodes that run zyre receive, or to those in
--group, and wait for their results. With --to, --expect or --role, the selected
peers must confirm the files, and that their install command has succeeded. To
resume a transfer or retry a failed command, run publish again.

Inside a directory, publish skips and lists hidden files, backup files and links
to directories. --archive sends those too, including .git and .env, so it needs
a secure mesh. It does not read .gitignore, so use --exclude. Only zyre's own
secrets are always left out. Others, such as a TLS key, are sent. A link to a
file outside the directory is skipped, or sent as a link with --archive. To send
that file instead, pass --follow-links.

With --stay, publish keeps running, serves later receivers, and sends your
edits, deletions, and renames inside a directory. It sends no new files, unless
you add --mirror. Deleting a file withdraws it, but stopping publish does not.

--mirror implies --archive, and also deletes your unmodified copies of the files
that the directories lack. Only one mirror feeds a directory, so another one
needs --force.

--mirror --check changes nothing. Both ends read every file, and the command
lists what differs. It exits with 0 only if nothing does.

A receiver refuses to replace another sender's file, unless it has --overwrite
or an install command, or that sender has left the roster. --force overrides
that, but gives no right that a secure mesh denies.

The main reasons for exit code 1 are:

  - A file reached no receiver, or an install command failed.
  - A receiver failed, or left without a file. One that declines does not count,
    nor does one that --expect, --role or --to has not selected.
  - A receiver's copy was modified, or belongs to another sender.
  - A selected receiver has not confirmed the files.
  - A file could not be sent, for example because it is unreadable.

Run "zyre help rollout" for firmware updates and rollback. The guide is at
` + cli.ManualURL + `guide/files.md`

// NewCommand returns the command "publish".
func NewCommand() *cobra.Command {
	flags := cli.MeshFlags{Brief: true, IsClient: true}
	var p Options
	cmd := &cobra.Command{
		Use:   "publish FILE...",
		Short: "Send files to all receivers",
		Long:  publishHelp,
		Example: `  zyre publish holiday.mp4
  zyre publish *.jpg
  zyre publish project --archive --exclude .env
  zyre publish project --mirror --stay  # keep the copies equal to it
  zyre publish project --mirror --check # list what differs
  zyre publish build/app.tar.gz --as releases/app-1.2.tar.gz --group DEPLOY
  zyre publish config.json --stay       # also send later changes
  zyre publish holiday.mp4 --to ann     # waits if she is offline
  zyre publish fw-1.2.bin --as fw.bin --expect sensor --wait 5m
  zyre publish fw.bin --role sensor --stay --batch 5`,
		Args: cli.Wants(1, -1, "FILE..."),
		Annotations: map[string]string{cli.PublishesFiles: "this run cannot replace files that you published earlier, " +
			"and later runs cannot replace the files that you publish now"},
		RunE: func(cmd *cobra.Command, args []string) error { return runResumable(cmd, &flags, p, args) },
	}
	cmd.Flags().StringVar(&p.As, "as", "", "`name` under which receivers store the file or directory")
	cmd.Flags().BoolVar(&p.Archive, "archive", false, "send whole directory trees, with their hidden files and symbolic links")
	cmd.Flags().BoolVar(&p.Mirror, "mirror", false, "also delete the copies of files that the directories no longer have; implies --archive")
	cmd.Flags().BoolVar(&p.Check, "check", false, "with --mirror, only list how each copy differs from the source")
	cmd.Flags().BoolVar(&p.FollowLinks, "follow-links", false, "send the files to which links lead outside the directory")
	cmd.Flags().Var(&p.Exclude, "exclude", transfer.ExcludeUsage)
	cmd.Flags().StringVar(&p.Label, "label", "", "`text` that names this version, such as 1.2, in zyre inventory and "+
		"ZYRE_FILE_LABEL; a file that changes during --stay loses it, even after a restart (default with --as: the file's own name)")
	cmd.Flags().StringVar(&p.To, "to", "", "send only to this `peer` (a name or ID), waiting for it\nto come online")
	cli.NamesVar(cmd.Flags(), &p.Expect, "expect", "", "fail unless this `device` confirms the files, and run\nno other's install command; a role selects all of its\nmembers; may be repeated, or separated by commas or\nline breaks")
	cmd.Flags().BoolVar(&p.Stay, "stay", false, "keep running, to send changes and serve new receivers")
	cmd.Flags().StringVar(&p.Role, "role", "", "send only to the members with this `role`, and fail\nunless all of them confirm the files")
	cmd.Flags().BoolVar(&p.Force, "force", false, "replace another sender's files, or the mirror of another directory; "+
		"with --stay, also replace the receivers' version, retry failed commands and resume a stopped roll-out, even if your files are unchanged")
	cmd.Flags().BoolVar(&p.Reinstall, "reinstall", false, "with --expect or --role, run the command of those\ndevices again, even where it has succeeded")
	cli.IntVar(cmd.Flags(), &p.Batch, "batch", 0, "with --expect or --role, update at most `N` devices at a\ntime, and only one until an install has succeeded;\nother receivers get nothing (default: no limit)").Positive()
	cli.IntVar(cmd.Flags(), &p.MaxFailures, "max-failures", 0, "with --batch, stop once more than `N` devices have failed")
	cli.DurationVar(cmd.Flags(), &p.Wait, "wait", 3*time.Second, "`time` to wait for the first "+
		"receiver; unless you set it, it is 30s with --expect or --role, and unlimited with --to")
	flags.Add(cmd)
	return cmd
}

// runResumable runs the command, and starts a stopped offer over whenever another process asks for that. A new node
// makes each device list its files again, so that one that has deleted a failed image gets another copy.
func runResumable(cmd *cobra.Command, flags *cli.MeshFlags, opt Options, args []string) error {
	for {
		err := runPublish(cmd, flags, opt, args)
		if !errors.Is(err, rollout.ErrResume) {
			return err
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "zyre:", err)
		opt.Resumes = true
	}
}

// runPublish checks the flags and runs the command.
func runPublish(cmd *cobra.Command, flags *cli.MeshFlags, opt Options, args []string) (err error) {
	opt.Logger = cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
	role, err := checkExpect(cmd, &opt)
	if err != nil {
		return err
	}
	if err := checkCheck(&opt); err != nil {
		return err
	}
	if err := refuseOpenMesh(flags, &opt); err != nil {
		return err
	}
	flags.ExtraHeaders = map[string]string{rollout.Header: role}
	flags.ExtraGroups = []string{rollout.NumbersGroup}
	if opt.Stay {
		lifecycle.PrintsDiagnostics(cmd.Context())
	}
	if opt.Stay && !opt.Mirror {
		flags.ExtraGroups = append(flags.ExtraGroups, rollout.StandingGroup)
	}
	opt.Stderr = cmd.ErrOrStderr()
	opt.Secrets = flags.Secrets()
	opt.Groups = flags.Groups
	opt.HasLabel = cmd.Flags().Changed("label")
	opt.ToTimeout = forever
	if cmd.Flags().Changed("wait") {
		opt.ToTimeout = opt.Wait
	}
	if opt.Mirror {
		opt.Archive = true
		if opt.Stay && !awaitSources(cmd.Context(), args, opt.Stderr) {
			return nil
		}
	}
	job, err := NewJob(args, opt)
	run := job.Run
	switch {
	case err != nil:
		return err
	case opt.To != "" && (opt.Stay || len(opt.Groups) > 0):
		return console.Usagef("--to sends to one peer, so it cannot be combined with --stay or --group")
	case opt.Mirror:
		run = job.RunMirror
	case opt.To != "":
		run = job.RunTo
		if !cmd.Flags().Changed("id-file") {
			id, lock, err := claimID()
			if err != nil {
				opt.Logger.Warn("using a temporary node ID, so a transfer may resume late after a power cut", "error", err)
			}
			defer lock.Close() // It was not written.
			flags.ID = id
		}
	}
	err = flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
		return run(ctx, m, flags.MTU(), transfer.NewPrinter(out, cmd.OutOrStdout()))
	})
	if err == nil && opt.Check && job.Omitted() != nil {
		return fmt.Errorf("a run would end with this error: %w", job.Omitted())
	}
	if err == nil && !opt.Stay {
		job.warnOfGrowth()
	}
	if err != nil {
		return err
	}
	return job.Omitted()
}

// checkCheck rejects the flags that make no sense with --check.
func checkCheck(opt *Options) error {
	switch {
	case !opt.Check:
	case !opt.Mirror:
		return console.Usagef("--check needs --mirror")
	case opt.Stay:
		return console.Usagef("--check compares once, so it cannot be combined with --stay; --mirror --stay compares regularly by itself")
	case opt.Reinstall:
		return console.Usagef("--check runs no command, so it cannot be combined with --reinstall")
	}
	return nil
}

func refuseOpenMesh(flags *cli.MeshFlags, opt *Options) error {
	switch {
	case opt.Mirror:
		return flags.RefuseOpenMesh("with --mirror, a stranger could get hidden files, such as .env")
	case opt.Archive:
		return flags.RefuseOpenMesh("with --archive, a stranger could get hidden files, such as .env")
	}
	return nil
}

// checkExpect checks the flags that select devices, and returns the node's role in roll-outs.
func checkExpect(cmd *cobra.Command, opt *Options) (role string, err error) {
	selectsDevices := opt.Role != "" || len(opt.Expect) > 0
	switch {
	case opt.Role != "" && opt.To != "":
		return "", console.Usagef("--to sends to one peer, so it cannot be combined with --role")
	case opt.Batch == 0 && cmd.Flags().Changed("max-failures"):
		return "", console.Usagef("--max-failures needs --batch: without it, all devices start at the same time")
	case opt.Batch > 0 && !selectsDevices:
		return "", console.Usagef("--batch needs --expect or --role to select the devices")
	case opt.Batch > 0 && opt.Mirror:
		return "", console.Usagef("--mirror cannot be combined with --batch: update one device at a time with --to")
	case opt.Reinstall && opt.Stay:
		return "", console.Usagef("--reinstall cannot be combined with --stay, because each restart of publish would install again")
	case opt.Reinstall && !selectsDevices:
		return "", console.Usagef("--reinstall needs --expect or --role to select the devices")
	case !selectsDevices:
		return rollout.AsksCommands, nil
	case opt.To != "":
		return "", console.Usagef("--to already waits for its peer, so it cannot be combined with --expect")
	case !cmd.Flags().Changed("wait"):
		opt.Wait = expectWait
	}
	return rollout.AsksAll, nil
}
