// Package democmd has the command demo.
package democmd

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
)

// demoTimeout bounds the whole demo, which takes a third of it at the default pace.
const demoTimeout = 30 * time.Second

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
			ctx, cancel := context.WithTimeout(cmd.Context(), demoTimeout)
			defer cancel()
			d, err := newDemoCast(ctx, cmd.OutOrStdout(), pace)
			if err != nil {
				return err
			}
			d.log = log
			defer d.end()
			return d.play(ctx)
		},
	}
	cli.DurationVar(cmd.Flags(), &pace, "pace", 700*time.Millisecond, "`time` between the steps, for the reader")
	cmd.Flags().StringVar(&logLevel, "log-level", "off", "`level` of the log on standard error: debug, info,\nwarn, error or off")
	return cmd
}

// play runs the scenes in order; the first that fails ends the demo.
func (d *demo) play(ctx context.Context) error {
	scenes := []struct {
		title string
		act   func(context.Context) error
	}{
		{"Three nodes find each other", d.meet},
		{"They form groups", d.group},
		{"A whisper goes to one peer", d.whisper},
		{"A shout goes to a group", d.shout},
		{"A node crashes", d.crash},
		{"It comes back", d.comeBack},
		{"A polite goodbye", d.goodbye},
	}
	d.text.para("This is a Zyre mesh: programs on one network that find each other " +
		"without a server, a name service or any settings. Everything below happens now, " +
		"on the loopback interface of this computer; the times are measured.")
	began := time.Now()
	for i, scene := range scenes {
		d.text.title(fmt.Sprintf("%d. %s", i+1, scene.title))
		if err := scene.act(ctx); err != nil {
			return fmt.Errorf("demo, step %d (%s): %w", i+1, scene.title, err)
		}
		if err := lifecycle.Pause(ctx, d.pace); err != nil {
			return err
		}
	}
	d.text.title("That was it")
	d.text.para(fmt.Sprintf("It took %s. Now try it with people: run \"zyre chat\" in two "+
		"terminals (with \"--interface lo\" to stay on this computer), or on two computers "+
		"of one network.", console.FormatDuration(time.Since(began))))
	return d.text.err
}
