package main

import (
	"log/slog"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/demo"
)

// newDemo returns the command "demo".
func newDemo() *cobra.Command {
	var pace time.Duration
	var logLevel slog.Level
	var carolPort int
	cmd := &cobra.Command{
		Use:   "demo",
		Short: "Run a demo mesh on this machine",
		Long: `Run a few nodes on the loopback interface, and show discovery, a retained topic,
a call, HTTP between peers, a broken connection that loses nothing, groups and a
crash. Each step is explained and timed.

The demo needs no network and uses a private beacon port, so it does not connect
to other nodes. It exits when it is done, with exit code 1 if a step failed.`,
		Example: `  zyre demo
  zyre demo --pace 0s   # do not pause between steps`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if carolPort != 0 {
				return demo.RunCarol(cmd.Context(), cmd.OutOrStdout(), carolPort)
			}
			log := cli.NewLogger(cmd.ErrOrStderr(), logLevel)
			return demo.Run(cmd.Context(), cmd.OutOrStdout(), demo.Options{Pace: pace, Logger: log, Command: []string{cmd.Name()}})
		},
	}
	cli.DurationVar(cmd.Flags(), &pace, "pace", demo.DefaultPace, "`time` to pause between steps").Between(0, demo.MaxPace)
	cli.LogLevelVar(cmd.Flags(), &logLevel, "off")
	cmd.Flags().IntVar(&carolPort, demo.CarolFlag, 0, "run the child process of the demo on this beacon `port`")
	cmd.Flags().Lookup(demo.CarolFlag).Hidden = true
	return cmd
}
