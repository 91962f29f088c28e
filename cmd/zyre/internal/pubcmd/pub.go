// Package pubcmd implements the commands for topics: pub and sub.
package pubcmd

import (
	"context"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/app/lifecycle"
	"github.com/zyremesh/go-zyre/internal/app/lookup"
	"github.com/zyremesh/go-zyre/internal/names/naming"
	"github.com/zyremesh/go-zyre/internal/topic"
	"github.com/zyremesh/go-zyre/zyre"
)

// NewPub returns the command "pub".
func NewPub() *cobra.Command {
	flags := cli.MeshFlags{Brief: true, Delivery: new(lifecycle.Delivery)}
	var wait time.Duration
	cmd := &cobra.Command{
		Use:   "pub TOPIC [TEXT...|-]",
		Short: "Publish one message to a topic",
		Long: `Wait for a subscriber, send one message to all subscribers of TOPIC, and exit.
The command fails if no subscriber appears within --wait. The words of TEXT are
joined by spaces; "-" sends standard input unchanged. Without TEXT, the message
is empty. To distribute files, use "zyre publish".`,
		Example: `  zyre pub home/kitchen/temperature 21.5
  zyre pub home/door/camera - < snapshot.jpg`,
		Args: cli.Wants(1, -1, "TOPIC [TEXT...|-]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			name := args[0]
			if err := topic.CheckTopic(name); err != nil {
				return &console.UsageError{Err: err}
			}
			if wait < 0 {
				return console.Usagef("--wait %v: must not be negative", wait)
			}
			payload, err := cli.Content(cmd, args[1:])
			if err != nil {
				return err
			}
			if len(args) == 1 && isPiped(cmd.InOrStdin()) {
				cmd.PrintErrln(`zyre: sending an empty message; pass "-" as TEXT to send standard input`)
			}
			return flags.WithNode(cmd, func(ctx context.Context, node *zyre.Node, out *console.Printer) error {
				if err := lookup.AwaitSubscribers(ctx, node, out, name, wait); err != nil {
					return err
				}
				lookup.Warn(cmd.ErrOrStderr(), lookup.UnreachableMembers(node, naming.TopicGroup))
				if err := node.Publish(ctx, name, payload); err != nil {
					return err
				}
				out.Object(jsonSent{Type: "SENT", Topic: name})
				return nil
			})
		},
	}
	cli.DurationVar(cmd.Flags(), &wait, "wait", 3*time.Second, "`time` to wait for the first subscriber")
	flags.Add(cmd)
	return cmd
}

// isPiped reports whether stdin is a pipe or a file, rather than a terminal or the null device.
func isPiped(stdin io.Reader) bool {
	file, ok := stdin.(*os.File)
	if !ok {
		return false
	}
	info, err := file.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice == 0
}

// jsonSent is the line of --json for the published message.
type jsonSent struct {
	Type  string `json:"type"`
	Topic string `json:"topic"`
}
