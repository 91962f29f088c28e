package bridgecmd

import (
	"os"
	"os/signal"
	"sync"
	"syscall"

	"github.com/spf13/cobra"
)

// surviveHangups keeps a bridge without a hub running at SIGHUP, until stop is called. In a terminal
// it does nothing: there the signal may mean that the terminal closes, which must end the bridge.
func surviveHangups(cmd *cobra.Command) (stop func()) {
	if hasTerminal() {
		return func() {}
	}
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	var answers sync.WaitGroup
	answers.Go(func() {
		for range hangups {
			cmd.PrintErrln("zyre: there is nothing to reload: this bridge has no --hub FILE")
		}
	})
	return func() {
		signal.Stop(hangups)
		close(hangups)
		answers.Wait()
	}
}

// hasTerminal reports whether this process has a controlling terminal.
func hasTerminal() bool {
	terminal, err := os.Open("/dev/tty")
	if err == nil {
		_ = terminal.Close() // Nothing was written.
	}
	return err == nil
}
