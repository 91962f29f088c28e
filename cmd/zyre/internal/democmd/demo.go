// Package democmd defines the command "demo".
package democmd

import (
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/demo"
)

// New returns the command "demo".
func New() *cobra.Command {
	var pace time.Duration
	var logLevel string
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a demo mesh on this machine",
		Long: `Run three nodes on the loopback interface and show them discovering each other,
joining groups, exchanging messages, detecting a crash, reconnecting and
shutting down. Each step is explained and timed.

The demo needs no network and uses a private beacon port, so it does not connect
to other nodes. It exits when it is done, with exit code 1 if a step failed.`,
		Example: `  zyre demo
  zyre demo --pace 0s   # do not pause between steps`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if pace < 0 || pace > 3*time.Second {
				return console.Usagef("--pace %v: must be between 0s and 3s", pace)
			}
			log, err := cli.NewLogger(cmd.ErrOrStderr(), logLevel)
			if err != nil {
				return err
			}
			return demo.Run(cmd.Context(), cmd.OutOrStdout(), pace, log)
		},
	}
	cli.DurationVar(cmd.Flags(), &pace, "pace", 700*time.Millisecond, "`time` to pause between steps")
	cmd.Flags().StringVar(&logLevel, "log-level", "off", "log `level` for standard error: debug, info, warn, error or off")
	return cmd
}
