package pipe

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/service"
)

const pipeHelp = `Run a node that your own program controls, in any language. The program starts
this command and exchanges JSON-RPC 2.0 messages with it on standard input and
output, one per line. When standard input is closed, the node leaves the mesh.

In the table below, parameters in brackets are optional, and durations are in
seconds. BODY stands for a "text" field, or a "body64" field with base64 data.

  METHOD       PARAMS                              RESULT
  peers        [group]                             peers
  join, leave  group
  whisper      peer, BODY, [wait]
  shout        group, BODY, [latest, wait]         members
  publish      topic, BODY, [retain, wait]
  flush        [timeout]
  subscribe    filter
  unsubscribe  filter
  call         service, BODY, [to, idempotent,     BODY
               wait, timeout]
  serve        service, [parallel]
  post         peer or service, BODY, [expires,    key, state, BODY
               wait, box]
  inbox        [service, tries, box]
  receive      dir, [command or confirm, drain,
               overwrite, from, max_file,
               max_inbox, reserve]
  map.get      map, key                            BODY, by, time; or null
  map.set      map, key, BODY, [ttl, bound]        members
  map.del      map, key                            members
  map.watch    map, [prefix]
  map.keep     map, file, [flush]
  log          text, [level, attrs]                collectors

The node sends the notifications "event", "message", "change" and "file" to the
program. They have the same fields as the --json output of listen, sub, map
watch and receive, respectively. The node also sends the requests "call",
"letter" and "install", which the program must answer with a BODY or an error.
If the program reads too slowly, events are dropped and a DROPPED event reports
how many. The full reference is at
` + cli.ManualURL + `reference/pipe.md`

// NewCommand returns the command "pipe".
func NewCommand() *cobra.Command {
	flags := cli.MeshFlags{Limits: NodeLimits(), ExtraHeaders: Headers(), ExtraGroups: Groups()}
	var box string
	cmd := &cobra.Command{
		Use:   "pipe",
		Short: "Run a node controlled by JSON-RPC on stdin and stdout",
		Long:  pipeHelp,
		Example: `  echo '{"jsonrpc":"2.0","id":1,"method":"peers"}' | zyre pipe
  zyre pipe --name pump --box pump.db --low-power`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			// The last requests of a client that has exited still run.
			cmd.SetContext(lifecycle.OutlivingOutput(cmd.Context()))
			flags.JSON = false // The first line of --json output is not a JSON-RPC message.
			conn := NewConn(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr())
			flags.Delivery = &conn.Delivery
			conn.RefuseOpenMesh = flags.RefuseOpenMesh
			conn.HasStableID = cmd.Flags().Changed("id-file")
			if box != "" {
				var err error
				flags.ID, err = conn.UseBox(cmd.Context(), box)
				if err != nil {
					return conn.Close(cmd.Context(), err)
				}
			}
			err := flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, events *console.Printer) error {
				conn.IsOpen = flags.IsOpen()
				return conn.Serve(ctx, m, &flags.Shutdown, flags.Reporter(), events)
			})
			return exitWith(cmd, conn.Close(cmd.Context(), err))
		},
	}
	cli.PathVar(cmd.Flags(), &box, "box", "`file` that stores letters (store-and-forward messages) and this node's ID")
	flags.Add(cmd)
	return cmd
}

// exitWith lets err alone decide the exit code. A client may exit, or stop reading after its last response, so
// lost output is not a failure in itself.
func exitWith(cmd *cobra.Command, err error) error {
	outputErr := lifecycle.OutputError(cmd.Context())
	switch {
	case outputErr != nil && err == nil:
		return &cli.ExitError{Code: cli.ExitOK}
	case lifecycle.IsReaderGone(outputErr):
		cmd.PrintErrf("zyre: %s\n", usertext.Lines(console.Message(err)))
		return &cli.ExitError{Code: cli.ExitFailure}
	}
	return err
}
