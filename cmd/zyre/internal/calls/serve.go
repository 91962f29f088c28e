// Package calls has the commands that offer services and call them: serve, call and
// services.
package calls

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/service"
)

// NewServe returns the command "serve".
func NewServe() *cobra.Command {
	var flags cli.MeshFlags
	var parallel int
	var drain execute.Drain
	cmd := &cobra.Command{
		Use:   "serve NAME -- COMMAND...",
		Short: "Offer a service: run a command for each call",
		Long: `Offer a service to the mesh, and run COMMAND for each call. The command reads
the request from standard input, and what it prints is the answer. Another exit
code than 0 is a failure, with the last line of standard error as its text. The
environment has ZYRE_SERVICE, ZYRE_CALLER (an ID) and ZYRE_CALLER_NAME. What the
caller has proved is in ZYRE_PEER_KEY, ZYRE_PEER_MEMBER and ZYRE_PEER_ROLES.

While --parallel commands run, further calls go to other nodes that offer the
service. At Ctrl-C or SIGTERM, zyre takes no more calls and waits for the
running commands. A second signal stops them, with all that they have started.`,
		Example: `  zyre serve upper -- tr a-z A-Z
  zyre serve test --parallel 2 -- ./run-test.sh   # on each machine of a farm`,
		Args: func(cmd *cobra.Command, args []string) error {
			if at := cmd.ArgsLenAtDash(); at != 1 {
				return cli.Usagef("want one NAME, --, and the command: zyre serve upper -- tr a-z A-Z")
			}
			if err := service.CheckName(args[0]); err != nil {
				return &cli.UsageError{Err: err}
			}
			return execute.Check(args[1:])
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if parallel < 1 {
				return cli.Usagef("--parallel %d: want 1 or more", parallel)
			}
			if err := drain.Prepare(); err != nil {
				return err
			}
			commands := execute.NewSupervisor()
			defer commands.Close()
			flags.Discard = true
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *cli.Printer) error {
				if err := cli.CheckOwnService(m.Node(), args[0]); err != nil {
					return err
				}
				cli.WarnOpenCommand(cmd, m.Node(), args[1])
				h := &handler{commands: commands, args: args[1:], node: m.Node(), out: out, stderr: cmd.ErrOrStderr()}
				s, err := m.Serve(args[0], h.answer, service.Parallel(parallel), service.Waiting(0))
				if err != nil {
					return err
				}
				out.Linef("%s offers %s", cli.NameWithID(m.Node().Name(), m.Node().ID()), args[0])
				if err := out.Flush(); err != nil {
					return err
				}
				<-ctx.Done()
				return drain.Finish(commands, s.Close)
			})
		},
	}
	cmd.Flags().IntVar(&parallel, "parallel", 1, "run up to `N` commands at once")
	drain.AddFlag(cmd)
	flags.Add(cmd)
	return cmd
}
