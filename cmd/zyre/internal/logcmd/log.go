// Package logcmd defines the command "log" and its subcommands, except for "log write".
package logcmd

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/logwritecmd"
)

// New returns the command "log".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "log",
		Short: "Use the log of the mesh: events and lines of all nodes",
		Long: `Nodes send their events, and the log lines of their applications, to all
collectors of the mesh. So do the commands of zyre that join a mesh, unless
--report=false.`,
		Example: `  zyre log tail                   # print it live
  zyre log collect --db mesh.db   # store it
  zyre log query --db mesh.db --since 1h --level warning
  zyre log write "pump started"   # add a line
  zyre listen --report=false      # a node that tells no collector`,
		Args: cli.NoSuchCommand,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(logwritecmd.New(), newLogTail(), newLogCollect(), newLogQuery(), newLogStats(), newLogTrace(), newLogExport(), newLogRotate())
	return cmd
}
