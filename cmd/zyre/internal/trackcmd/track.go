// Package trackcmd defines the command "track".
package trackcmd

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/track"
	"github.com/zyremesh/go-zyre/internal/app/transfer"
)

// New returns the command "track".
func New() *cobra.Command {
	var t track.Mirror
	var asJSON bool
	var logLevel string
	cmd := &cobra.Command{
		Use:   "track SRC DST",
		Short: "Keep a copy of a folder up to date",
		Long: `Copy the folder SRC to the folder DST, which is created if missing, and then
every change and deletion as it happens. A file appears in DST under its name
when it is complete and verified. Other files in DST stay. So does a copy that
you have changed: if SRC replaces it, it gets the name NAME.changed-1.

Hidden files are copied too. A file that is written to all the time, such as a
log, is copied as far as it has got, again and again.

It runs until interrupted. Started again, it copies what has changed meanwhile,
deletes what was deleted, and resumes a file that was interrupted. For that it
keeps a journal in the folder .filemq of both; with --read-only, not in SRC. If
SRC or DST is moved or replaced, or a disk is mounted there, it continues with
the folder that is there now. Copies of files that this SRC never had stay.
A copy that you delete comes back at its next change or the next start.

At the end of --for, the exit code is 1 if files could not be copied.

The two are a server and a client of FILEMQ on this computer, encrypted, which
talk to nobody else.`,
		Example: `  zyre track photos /mnt/backup/photos
  zyre track --read-only /srv/reports reports --for 1h`,
		Args: cli.Paths(2, 2, "SRC DST"),
		RunE: func(cmd *cobra.Command, args []string) error {
			t.Source = args[0]
			t.Dest = args[1]
			log, err := cli.NewLogger(cmd.ErrOrStderr(), logLevel)
			if err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), asJSON)
			return t.Run(cmd.Context(), transfer.NewPrinter(out, cmd.OutOrStdout()), log)
		},
	}
	fs := cmd.Flags()
	fs.BoolVar(&t.ReadOnly, "read-only", false, "write nothing to SRC: what is deleted while\nnobody tracks stays in DST")
	cli.DurationVar(fs, &t.Limit, "for", 0, "stop after this `time` (default: never)")
	fs.StringVar(&logLevel, "log-level", "warn", "`level` of the log on standard error: debug, info,\nwarn, error or off")
	fs.BoolVarP(&asJSON, "json", "j", false, "print one JSON object per line")
	return cmd
}
