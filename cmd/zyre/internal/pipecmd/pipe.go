// Package pipecmd has the command "pipe": one node for a program in any language, which talks to it
// by JSON-RPC on standard input and output. docs/reference/pipe.md describes the messages.
package pipecmd

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/pipe"
	"github.com/zyremesh/go-zyre/service"
)

// New returns the command "pipe".
func New() *cobra.Command {
	flags := cli.MeshFlags{Limits: pipe.NodeLimits()}
	cmd := &cobra.Command{
		Use:   "pipe",
		Short: "Be the node of a program in any language, by JSON-RPC",
		Long: `Join the mesh for a program that has started this command. The two speak
JSON-RPC 2.0 on standard input and output, one message a line. The end of input
says goodbye. A BODY is "text", or "body64" for any bytes in base64.

  METHOD     PARAMS                                RESULT
  peers      [group]                               peers
  join       group
  leave      group
  whisper    peer, BODY, [wait]
  shout      group, BODY, [latest, wait]           members
  call       service, BODY, [to, idempotent,       BODY
             wait, timeout]
  serve      service, [parallel]
  map.get    map, key                              BODY, by, time; or null
  map.set    map, key, BODY, [ttl, bound]          members
  map.del    map, key                              members
  map.watch  map, [prefix]
  log        text, [level, attrs]                  collectors

Times are in seconds. The program gets the notifications "event" and "change",
with the fields of "listen --json" and "map watch --json". A call to a served
name is the request "call": answer it with a BODY or an error. If the program
falls far behind, events are dropped, and the event DROPPED has their count.`,
		Example: `  echo '{"jsonrpc":"2.0","id":1,"method":"peers"}' | zyre pipe
  zyre pipe --name pump --group ALARM --low-power`,
		Args: cli.Wants(0, 0, ""),
		RunE: func(cmd *cobra.Command, _ []string) error {
			// A write to a program that has died must fail, and not end the node without a goodbye.
			broken := make(chan os.Signal, 1)
			signal.Notify(broken, syscall.SIGPIPE)
			defer signal.Stop(broken)

			flags.JSON = false // Its first line would be no message of JSON-RPC.
			conn := pipe.NewConn(cmd.InOrStdin(), cmd.OutOrStdout(), cmd.ErrOrStderr())
			stopDropping := func() {}
			err := flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, events *console.Printer) error {
				hasSent, err := conn.Serve(ctx, m, flags.Reporter(), events)
				flags.Delivers = hasSent
				stopDropping = lifecycle.DropEvents(m.Node())
				return err
			})
			stopDropping()
			return conn.Close(cmd.Context(), err)
		},
	}
	flags.Add(cmd)
	return cmd
}
