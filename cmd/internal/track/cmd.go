package track

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

const trackHelp = `Mirror the directory SRC to DST, which is created if necessary, and then copy
every change and deletion as it happens, until interrupted. Hidden files are
included. Symbolic links, devices and pipes are skipped with a warning. A file
appears in DST only when it is complete and verified. A file that changes
constantly, such as a log, is copied in periodic snapshots.

With --archive, symbolic links are copied as they are, runs of zeros are stored
as holes, and a change of modification time alone is copied too. --exclude
leaves names out, and never deletes their copies.

--mirror implies --archive, writes nothing into SRC, and deletes the copies of
files that SRC no longer has, even if nothing was running when they vanished. It
deletes only what a --mirror run with this SRC has copied or found identical,
and nothing that is unreadable or on an unmounted disk. If SRC is missing or
empty, --once and --for fail, and otherwise the command pauses.

Empty directories and permission bits are copied too, except for the setuid,
setgid and sticky bits. You can always read and write your copies. If DST
exists, it loses the permissions that SRC lacks, but gains none. A copy keeps
the group of its source, unless you may not assign that group, or its directory
is setgid. Another group gets no more permissions than others have.

Only unmodified copies are deleted or replaced. If you create or modify a file
in DST, and SRC has other content under that name, your version is renamed to
NAME.changed-1. If it is identical, it counts as copied, but stays yours. A copy
that you delete is restored when its source changes or the command restarts.

To take over a mirror that another program has made, pass --adopt once. Files in
DST that are identical to their source then count as copies, so later changes
replace or delete them.

Every few minutes, the command compares DST with SRC, and repairs any change
that it has missed. After a restart, it catches up on changes and deletions, and
resumes interrupted transfers. To do so, it keeps a journal in a .filemq
subdirectory of both SRC and DST. With --read-only or --mirror, only DST has a
journal.

If SRC or DST is moved, replaced or mounted over, the command continues with the
directory that is now at that path. Without --mirror, replacing SRC does not
delete the copies of files that existed only in the old SRC. On Linux,
unmounting a file system inside SRC never deletes copies.

With --for, exit code 0 means that DST has every file on disk, at least as new
as it was in SRC when the command started. If files are missing or outdated when
the time is over, copying continues for up to 5 seconds. The command then lists
the remaining files, and exits with code 1. Ctrl-C or SIGTERM ends the time
early, with the same check.

With --once, the command exits as soon as that check succeeds. It fails when the
remaining files have made no progress for 5 seconds. --for then sets a limit.

With --json, copying waits for a slow reader, so that it misses no event.

Internally, the command copies the files with the FILEMQ protocol, over a
private, encrypted loopback connection.`

// NewCommand returns the command "track".
func NewCommand() *cobra.Command {
	var t Mirror
	var asJSON bool
	var logLevel string
	cmd := &cobra.Command{
		Use:   "track SRC DST",
		Short: "Keep a copy of a directory up to date",
		Long:  trackHelp,
		Example: `  zyre track photos /mnt/backup/photos
  zyre track project /mnt/backup/project --mirror --once --exclude '*.log'
  zyre track --read-only /srv/reports reports --for 1h`,
		Args: cli.Paths(2, 2, "SRC DST"),
		RunE: func(cmd *cobra.Command, args []string) error {
			t.Source = args[0]
			t.Dest = args[1]
			t.Archive = t.Archive || t.Prune
			log, err := cli.NewLogger(cmd.ErrOrStderr(), logLevel)
			if err != nil {
				return err
			}
			transfer.DeclareMirrorOutput(cmd.Context(), asJSON)
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return t.Run(cmd.Context(), transfer.NewPrinter(out, cmd.OutOrStdout()), log)
		},
	}
	fs := cmd.Flags()
	fs.BoolVar(&t.Archive, "archive", false, "copy symbolic links and changed times, and store zeros as holes")
	fs.BoolVar(&t.Prune, "mirror", false, "delete the copies of files that SRC no longer has, without writing to SRC; implies --archive")
	fs.Var(&t.Exclude, "exclude", transfer.ExcludeUsage)
	fs.BoolVar(&t.Once, "once", false, "exit as soon as DST is up to date")
	fs.BoolVar(&t.Adopt, "adopt", false, "treat the files in DST that are identical to their source as copies from now on")
	fs.BoolVar(&t.ReadOnly, "read-only", false, "do not write to SRC; files deleted while the command is not running remain in DST")
	cli.DurationVar(fs, &t.Limit, "for", 0, "stop after this `time` (default: never)")
	fs.StringVar(&logLevel, "log-level", "warn", "log `level` for standard error: debug, info, warn, error or off")
	fs.BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}
