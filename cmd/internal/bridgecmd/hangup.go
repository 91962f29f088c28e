package bridgecmd

import (
	"os"
	"os/signal"
	"sync"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
)

// surviveHangups makes a bridge without a hub ignore SIGHUP until stop is called. It does nothing
// in a terminal, where SIGHUP may mean that the terminal was closed and the bridge must exit.
func surviveHangups(cmd *cobra.Command) (stop func()) {
	if hasTerminal() {
		return func() {}
	}
	hangups := make(chan os.Signal, 1)
	lifecycle.NotifyHangups(hangups)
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
