package testercmd

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/tester/remote"
	"github.com/zyremesh/go-zyre/zyre"
)

// tokenVariable has the token of an agent and a controller. On a command line, all users
// of the computer could read it.
const tokenVariable = "ZYRE_TESTER_TOKEN"

func newTesterAgent() *cobra.Command {
	var flags cli.MeshFlags
	var team string
	cmd := &cobra.Command{
		Use:   "agent",
		Short: "Make this machine available to distributed tests",
		Long: `Wait for controllers, "zyre tester run", of the same team and token, and do for
them what a plan can say: run nodes here that talk, and stop, kill, suspend or
pause them. No other program is run, and no file is read or written.

Controllers find agents by the mesh. The token, in $ZYRE_TESTER_TOKEN, signs
what is said, and does not hide it. It is a tool for networks whose users you
trust: anybody with the token can load this machine and its network.

Without a token of 16 bytes or more, the agent and its nodes use loopback only.`,
		Example: `  zyre keygen --passphrase lab.token   # once; copy the file to all machines
  ZYRE_TESTER_TOKEN=$(cat lab.token) zyre tester agent --name lab1
  zyre tester agent --name here --interface lo --team mine`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			cfg, err := flags.Config(cmd.ErrOrStderr())
			if err != nil {
				return err
			}
			name, err := agentName(flags.Name)
			if err != nil {
				return err
			}
			if err := console.CheckValue("--team", zyre.Config{Groups: []string{team}}); err != nil {
				return err
			}
			out := console.NewPrinter(cmd.OutOrStdout(), flags.JSON)
			cfg.Name = name
			err = remote.Serve(cmd.Context(), remote.AgentConfig{
				Name: name, Team: team, Token: os.Getenv(tokenVariable), Node: cfg, Process: startHouse, Logger: cfg.Logger,
				Ready: func(n *zyre.Node) {
					out.Ready(n)
					_ = out.Flush() // flushed again below
				},
			})
			if err != nil {
				return err
			}
			return out.Flush()
		},
	}
	cmd.Flags().StringVar(&team, "team", defaultTeam, "obey controllers of this `team`")
	flags.Add(cmd)
	return cmd
}

// defaultTeam is the team of agents and controllers that name none.
const defaultTeam = "TESTERS"

// agentName returns the name of this agent in plans: given, or the computer's name.
func agentName(given string) (string, error) {
	if given == "" {
		host, err := os.Hostname()
		if err != nil {
			return "", console.Usagef("this computer has no name (%w): give one with --name", err)
		}
		given = host
	}
	if !remote.IsName(given) {
		return "", console.Usagef("--name %q: want 1 to 64 letters, digits and -_.", given)
	}
	return given, nil
}
