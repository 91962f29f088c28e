package menu

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/letterscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd/logwrite"
	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
)

// unavailableCommand returns a hidden command that refers the user to the full program, regardless of its arguments.
func unavailableCommand(name string) *cobra.Command {
	return refusingCommand(name, func(cmd *cobra.Command) string {
		program, path, _ := strings.Cut(cmd.CommandPath(), " ")
		return fmt.Sprintf("%s has no command %q: run \"zyre %s\" from the full program, on any host in the mesh", program, path, path)
	})
}

// letterCommands returns the commands that need SQLite, or stand-ins if the build has none.
func letterCommands() (post, inbox, letters *cobra.Command) {
	if sqlitefile.Available {
		return letterscmd.NewPost(), letterscmd.NewInbox(), letterscmd.NewLetters()
	}
	why := func(*cobra.Command) string { return sqlitefile.ErrUnavailable.Error() }
	return refusingCommand("post", why), refusingCommand("inbox", why), refusingCommand("letters", why)
}

// refusingCommand returns a hidden command that only explains why it cannot run.
func refusingCommand(name string, why func(*cobra.Command) string) *cobra.Command {
	cmd := &cobra.Command{
		Use:                name,
		Hidden:             true,
		DisableFlagParsing: true,
		Args:               cobra.ArbitraryArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			cmd.PrintErrln("zyre:", why(cmd))
			return &cli.ExitError{Code: cli.ExitUsage}
		},
	}
	cmd.SetHelpFunc(func(cmd *cobra.Command, _ []string) { cmd.Println(why(cmd)) })
	return cmd
}

// writeOnlyLogCommand returns the command "log" without collector and databases.
func writeOnlyLogCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "log",
		Short:   "Write to the mesh log",
		Long:    "Send lines to the mesh's log collectors. To collect or read them, use the full\nzyre program.",
		Example: `  zyre log write "pump started"`,
		Args:    cli.NoSuchCommand,
	}
	cmd.AddCommand(logwrite.NewCommand())
	for _, name := range []string{"tail", "collect", "query", "stats", "trace", "export", "rotate"} {
		cmd.AddCommand(unavailableCommand(name))
	}
	return cmd
}
