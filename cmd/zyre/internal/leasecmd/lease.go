// Package leasecmd defines the commands "lease hold" and "lease vote".
package leasecmd

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/names/leasename"
)

// New returns the command "lease".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "lease",
		Short: "Run a job on only one node at a time",
		Long: `Coordinate nodes with a lease, a distributed lock with an expiry. A lease has at
most one holder, even during a network partition. It is granted by a quorum of
three or five voters. Two machines are not enough: add any third device as a
voter.`,
		Example: `  zyre lease vote backup                                  # on three devices
  zyre lease hold backup --voter $A --voter $B --voter $C -- ./backup.sh`,
		Args: cli.NoSuchCommand,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newHold(), newVote(), newGuard())
	return cmd
}

// checkName returns a usage error if name is not a valid lease name.
func checkName(name string) error {
	if err := leasename.Check(name); err != nil {
		return &console.UsageError{Err: err}
	}
	return nil
}
