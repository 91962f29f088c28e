package logcmd

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/collect"
	"github.com/zyremesh/go-zyre/internal/app/console"
)

func newLogRotate() *cobra.Command {
	var db string
	cmd := &cobra.Command{
		Use:   "rotate FILE",
		Short: "Move a stored log to another file, and begin a new one",
		Long: `Rename the SQLite file of a log to FILE, which must be a new name on the same
disk. A collector that runs closes the log for a moment, and continues in a new
file with the old name. Nodes keep their records meanwhile.

When the command has ended, FILE is complete and no program has it open.`,
		Example: "  zyre log rotate --db mesh.db monday.db",
		Args:    cli.Paths(1, 1, "FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if db == "" {
				db = os.Getenv(envLogDB)
			}
			if db == "" {
				return console.Usagef("which log? want --db FILE (or $%s)", envLogDB)
			}
			if args[0] == "" {
				return console.Usagef("the name of the file is empty")
			}
			return collect.Rotate(cmd.Context(), db, args[0])
		},
	}
	cli.PathVar(cmd.Flags(), &db, "db", "the log is in this SQLite `file` (default: $"+envLogDB+")")
	return cmd
}
