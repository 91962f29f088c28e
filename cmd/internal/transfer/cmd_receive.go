package transfer

import (
	"cmp"
	"context"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/rollout"
	"github.com/zyremesh/go-zyre/content"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/service"
)

const receiveHelp = `Receive the files that peers publish into the directory DIR, which is created if
missing. A file appears under its name when it is complete and verified. If you
join a group with --group, files sent to that group are stored in DIR/@GROUP. If
a publisher retracts a file, for example by deleting it while "zyre publish
--stay" is running, the copy in DIR is deleted too.

On a secure mesh, only the key that first published a file can replace or delete
it. With a roster, so can any member that is allowed to publish that file name.
Without security, any peer can do so once the publisher has left. Files that
you put in DIR yourself are never replaced or deleted, unless you pass --adopt.
Received files that you have modified are protected too, unless you pass
--overwrite, which is useful on unattended devices. A file that already has the
published content counts as delivered, and keeps its owner.

A new file gets the default permissions. An update keeps the permissions of the
file that it replaces, and its owner and group where that is permitted. With
--preserve, files and directories get the publisher's permission bits instead,
limited by the umask, and empty directories are created. Group permissions never
pass to another group, which gets no more than others have.

With --archive, which implies --preserve, DIR also accepts the hidden files and
symbolic links of zyre publish --archive, but only inside a directory that their
sender has created, or where a roster lets it publish. A link cannot point out
of that directory. Such a tree can contain hooks that run when you use it. DIR
must not be your home directory, contain it, or be a hidden directory in it.

--archive also lets zyre publish --mirror delete its own unmodified copies. If
your files are in the way of such a mirror, --overwrite moves them to
DIR/.filemq/aside, but it overwrites a modified file with a file of that name.

--adopt gives a tree that another program or sender has made to the first sender
that mirrors it. The files that are identical to its source become its copies,
which it can later replace or delete. Without --from or a roster, that sender
can be any node in the mesh, and without security, a name in --from can be
forged. The flag is needed once, and is then ignored until receive has run
without it.

To resume an interrupted transfer, run zyre receive again. If DIR is moved,
removed or replaced while zyre is running, new files still go to the path DIR.

COMMAND runs for each verified file, one file at a time, with the file's content
on standard input. In its environment, ZYRE_FILE contains the file's path, and
ZYRE_FILE_NAME, ZYRE_FILE_GROUP and ZYRE_FILE_SHA256 contain its name, group and
digest. ZYRE_FILE_LABEL contains the publisher's --label, which is untrusted
text. ZYRE_PEER and ZYRE_PEER_NAME contain the publisher's ID and name.
ZYRE_PEER_KEY, ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES contain the publisher's
authenticated identity. After a restart, ZYRE_PEER is empty. A new version or a
deletion of the file waits until COMMAND has ended.

The publisher waits for COMMAND, and receives its exit code and the last line of
its standard error. If COMMAND fails, it is retried only when the file is
published again. If COMMAND succeeds, it does not run again for the unchanged
file. If COMMAND is interrupted, for example by a reboot, it runs again when
zyre receive next starts. ZYRE_ATTEMPT numbers these attempts, starting at 1.

With --version-file, zyre inventory shows which version the device is running.
The file is read at startup, after each COMMAND, and whenever the device is
asked. If it is missing or empty, the version is unknown. Only recorders and
peers that may publish to this device see it.

On Ctrl-C or SIGTERM, zyre waits for a running COMMAND to finish. With --count,
zyre exits with code 1 if COMMAND failed. With --for, it does so if a file has
failed, is incomplete, or is still waiting for COMMAND when the time is over, or
if it has lost contact with a publisher that was sending files. A signal ends
--for early, with the same checks. Without --for, a signal before --count is
reached is a failure.`

// NewReceive returns the command "receive".
func NewReceive() *cobra.Command {
	var flags cli.MeshFlags
	var r Receiver
	var bounds InboxFlags
	var ask, overwrite bool
	var keeps hooks.ContentOptions
	cmd := &cobra.Command{
		Use:   "receive DIR [-- COMMAND...]",
		Short: "Receive the files that peers publish",
		Long:  receiveHelp,
		Example: `  zyre receive inbox
  zyre receive inbox --group DEPLOY --count 1   # wait for one file
  zyre receive inbox --ask                      # decide about each file
  zyre receive inbox -- sh -c './install "$ZYRE_FILE"'`,
		Args: checkReceiveArgs,
		RunE: func(cmd *cobra.Command, args []string) error {
			r.Dir = args[0]
			if err := checkReceiveFlags(cmd, &r, &keeps); err != nil {
				return err
			}
			log, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
			if err != nil {
				return err
			}
			part, err := prepareCommand(cmd, &r, args[1:], flags.JSON)
			if err != nil {
				return err
			}
			flags.ExtraHeaders = map[string]string{rollout.Header: part}
			flags.ExtraGroups = receiverGroups(&keeps, ask)
			if bounds.IsSelective() {
				flags.ExtraHeaders[SelectiveHeader] = "1"
			}
			opt := content.Options{Inbox: r.Dir, Overwrite: overwrite, Logger: log}
			*hooks.Of(&opt) = keeps
			if err := bounds.Apply(&opt); err != nil {
				return err
			}
			if ask {
				r.Asker, err = NewAsker(cmd.InOrStdin(), cmd.ErrOrStderr(), cmd.Context().Done())
				if err != nil {
					return err
				}
				opt.Ask = r.Asker.Ask
			}
			if err := MakeInbox(r.Dir); err != nil {
				return err
			}
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				flags.WarnOpen(cmd.ErrOrStderr())
				if keeps.Archive && m.Node().Curve() == nil {
					cmd.PrintErrln("zyre: warning: this mesh is unencrypted, so with --archive anybody on this network can add hooks to a received tree")
				}
				if r.Command != nil {
					cli.WarnOpenCommand(cmd, m.Node(), args[1])
				}
				return r.Run(ctx, m, opt, NewPrinter(out, cmd.OutOrStdout()))
			})
		},
	}
	r.addFlags(cmd.Flags())
	cmd.Flags().BoolVar(&ask, "ask", false, "ask about each file before it is received")
	cmd.Flags().BoolVar(&overwrite, "overwrite", false, "let publishers replace and delete received files that\nwere modified locally")
	cmd.Flags().BoolVar(&keeps.Preserve, "preserve", false, "apply the publisher's permission bits, limited by the\numask, and create empty directories")
	cmd.Flags().BoolVar(&keeps.Archive, "archive", false, "accept hidden files and symbolic links, store zeros as holes, and follow changed times; implies --preserve")
	bounds.Add(cmd.Flags())
	flags.Add(cmd)
	return cmd
}

func (r *Receiver) addFlags(fs *pflag.FlagSet) {
	cli.DurationVar(fs, &r.Deadline.Limit, "for", 0, "stop after this `time` (default: never)")
	fs.IntVar(&r.Count, "count", 0, "stop after `N` files (default: never)")
	fs.StringArrayVar(&r.Adopt, "adopt", nil, "with --archive, give the existing directory DIR/`NAME`\nto the first sender that mirrors it; may be repeated")
	fs.StringVar(&r.VersionFile, "version-file", "", "report the first line of this `file` to zyre inventory\nas the version that this device is running")
	cli.DrainVar(fs, &r.Drain.Limit)
}

// checkReceiveFlags checks and completes the flags that r and keeps contain.
func checkReceiveFlags(cmd *cobra.Command, r *Receiver, keeps *hooks.ContentOptions) error {
	if r.Deadline.Limit < 0 || r.Count < 0 {
		return console.Usagef("--for and --count must not be negative")
	}
	if r.VersionFile == "" && cmd.Flags().Changed("version-file") {
		return console.Usagef("--version-file is empty: pass the name of a file")
	}
	r.VersionFile = console.ExpandHome(r.VersionFile)
	if !keeps.Archive && len(r.Adopt) > 0 {
		return console.Usagef("--adopt needs --archive, because only such a receiver accepts a mirror")
	}
	if !keeps.Archive {
		return nil
	}
	for i, name := range r.Adopt {
		r.Adopt[i] = filepath.ToSlash(filepath.Clean(name)) // A shell completes it with a slash.
	}
	r.OnAdopt = func(name, sender string) {
		cmd.PrintErrf("zyre: %s has adopted %s, and can now replace and delete the files that are identical to its source\n", console.Escape(sender), console.Escape(name))
	}
	keeps.Preserve = true
	return checkArchiveInbox(r.Dir, cmd.Flag("roster").Value.String())
}

// receiverGroups returns the groups in which a receiver announces what it supports.
func receiverGroups(keeps *hooks.ContentOptions, asks bool) []string {
	groups := []string{rollout.OrdersGroup, rollout.SnapshotsGroup, rollout.ReinstallGroup, rollout.FailuresGroup}
	if !asks { // Its user answers one offer at a time.
		groups = append(groups, rollout.BulkGroup)
	}
	if keeps.Preserve {
		groups = append(groups, rollout.DirsGroup)
	}
	if keeps.Archive {
		groups = append(groups, rollout.ArchiveGroup, rollout.MirrorGroup)
	}
	return groups
}

// checkReceiveArgs checks the arguments DIR [-- COMMAND...].
func checkReceiveArgs(cmd *cobra.Command, args []string) error {
	dash := cmd.ArgsLenAtDash()
	if dash < 1 { // "receive -- DIR" names a directory that begins with a dash
		return cli.Paths(1, 1, "DIR, or DIR -- COMMAND...")(cmd, args)
	}
	if err := cli.Paths(1, 1, "one DIR before --")(cmd, args[:dash]); err != nil {
		return err
	}
	return execute.Check(args[dash:])
}

// prepareCommand handles the arguments after DIR, and returns the node's role in roll-outs.
func prepareCommand(cmd *cobra.Command, r *Receiver, args []string, asJSON bool) (part string, err error) {
	if len(args) == 0 {
		if cmd.Flags().Changed("drain") {
			return "", console.Usagef("--drain needs a command after --")
		}
		return rollout.Stores, nil
	}
	lifecycle.PrintsDiagnostics(cmd.Context())
	r.Command = &rollout.Command{Args: args, Stdout: cmd.OutOrStdout(), Stderr: cmd.ErrOrStderr()}
	if asJSON {
		r.Command.Stdout = r.Command.Stderr
	}
	r.Command.Inbox, err = filepath.Abs(r.Dir)
	return rollout.Runs, cmp.Or(err, r.Drain.Prepare(cmd.Context(), cmd.ErrOrStderr()))
}
