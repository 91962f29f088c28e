package logcmd

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logwrite"
)

// New returns the command "log".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "log",
		Short: "Collect, search and write the mesh-wide log",
		Long: `Collect and search the logs of all nodes in one place. A collector is a node
that runs "zyre log collect" or "zyre log tail". Nodes send their events and
their applications' log lines to up to eight collectors. zyre commands
report their events too, unless you pass --report=false.`,
		Example: `  zyre log tail                   # print it live
  zyre log collect --db mesh.db   # store it
  zyre log query --db mesh.db --since 1h --level warning
  zyre log write "pump started"   # add a line
  zyre listen --report=false      # run a node that does not report`,
		Args: cli.NoSuchCommand,
	}
	cmd.AddCommand(logwrite.NewCommand(), newLogTail(), newLogCollect(), newLogQuery(), newLogStats(), newLogTrace(), newLogExport(), newLogRotate())
	return cmd
}
