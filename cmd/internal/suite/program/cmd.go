package program

import (
	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/bench"
	"github.com/zyremesh/go-zyre/cmd/internal/bridgecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/menu"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd"
	"github.com/zyremesh/go-zyre/cmd/internal/top"
)

// Tree returns the commands of zyre. The menu adds a placeholder for each one that is not passed to
// it, such as demo, which is defined in the main package.
func Tree() *cobra.Command {
	root := menu.New("zyre", menu.Large{
		Chat: chat.NewCommand(), Top: top.NewCommand(), Log: logcmd.New(), Bridge: bridgecmd.New(),
		MQTT: mqtt.NewCommand(), Bench: bench.NewCommand(), Tester: testercmd.New(),
	})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	return root
}

// Missing returns the paths of cmd and all commands below it, including hidden ones, that have no row.
func Missing(cmd *cobra.Command, hasRow map[*cobra.Command]bool) (paths []string) {
	if !hasRow[cmd] {
		paths = append(paths, cmd.CommandPath())
	}
	for _, sub := range cmd.Commands() {
		paths = append(paths, Missing(sub, hasRow)...)
	}
	return paths
}
