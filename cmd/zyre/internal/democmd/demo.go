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
		Short: "Show a mesh at work on this computer",
		Long: `Start a small mesh on the loopback interface of this computer, on a port of its
own, and let it do what a mesh does: find each other, form groups, whisper,
shout, notice a crash, take the crashed node back, and part politely. Every step
is explained and timed. It needs no network, meets nobody else, and ends by
itself; the exit code is 1 if something did not happen as it should.`,
		Example: `  zyre demo
  zyre demo --pace 0s   # without pauses for the reader`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if pace < 0 || pace > 3*time.Second {
				return console.Usagef("--pace %v: want 0s to 3s", pace)
			}
			log, err := cli.NewLogger(cmd.ErrOrStderr(), logLevel)
			if err != nil {
				return err
			}
			return demo.Run(cmd.Context(), cmd.OutOrStdout(), pace, log)
		},
	}
	cli.DurationVar(cmd.Flags(), &pace, "pace", 700*time.Millisecond, "`time` between the steps, for the reader")
	cmd.Flags().StringVar(&logLevel, "log-level", "off", "`level` of the log on standard error: debug, info,\nwarn, error or off")
	return cmd
}
