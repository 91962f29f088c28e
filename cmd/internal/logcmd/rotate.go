package logcmd

import (
	"log/slog"
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/zrelog/logfile"
)

func newLogRotate() *cobra.Command {
	var db string
	cmd := &cobra.Command{
		Use:   "rotate FILE",
		Short: "Move a stored log to another file and start a new one",
		Long: `Rename a log's SQLite file to FILE, which must not exist and must be on the same
file system. A new log with the original name, owner and permissions continues
it without repeating records. A running collector closes the log briefly, and
nodes buffer their records in the meantime.

When the command exits, FILE is complete and no program has it open.`,
		Example: "  zyre log rotate --db mesh.db monday.db",
		Args:    cli.Paths(1, 1, "FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if db == "" {
				db = os.Getenv(envLogDB)
			}
			if db == "" {
				return console.Usagef("no log specified: pass --db FILE or set $%s", envLogDB)
			}
			if args[0] == "" {
				return console.Usagef("the file name is empty")
			}
			log := cli.NewLogger(cmd.ErrOrStderr(), slog.LevelWarn)
			return logfile.Rotate(cmd.Context(), db, args[0], log)
		},
	}
	cli.PathVar(cmd.Flags(), &db, "db", "SQLite `file` that stores the log (default: $"+envLogDB+")")
	return cmd
}
