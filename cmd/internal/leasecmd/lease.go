// Package leasecmd defines the commands "lease hold", "lease vote" and "lease show".
package leasecmd

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/naming"
)

// New returns the command "lease".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "lease",
		Short: "Run a job on only one node at a time",
		Long: `Coordinate nodes with a lease, a distributed lock with an expiry. A lease has at
most one holder, even during a network partition. Three or five nodes act as
voters, and a quorum (a majority) of them must grant the lease. If you have only
two machines, run the third voter on any other device. The voters also store
the lease's record, a small key-value store for a Go program that holds it.`,
		Example: `  zyre lease vote backup                                  # on three devices
  # Each voter prints its ID. With those IDs in $A, $B and $C:
  zyre lease hold backup --voter $A --voter $B --voter $C -- ./backup.sh`,
		Args: cli.NoSuchCommand,
	}
	cmd.AddCommand(newHold(), newVote(), newShow())
	return cmd
}

// checkName returns a usage error if name is not a valid lease name.
func checkName(name string) error {
	if err := naming.CheckLease(name); err != nil {
		return &console.UsageError{Err: err}
	}
	return nil
}
