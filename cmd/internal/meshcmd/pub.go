package meshcmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/fanout"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/topic"
	"github.com/zyremesh/go-zyre/zyre"
)

// publisher contains the arguments of "pub".
type publisher struct {
	topic   string
	payload []byte
	wait    time.Duration
	stay    bool
	lines   bool
	stdin   io.Reader
	stderr  io.Writer
	isEmpty bool // the input of --lines has ended without a line
}

// NewPub returns the command "pub".
func NewPub() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var p publisher
	cmd := &cobra.Command{
		Use:   "pub TOPIC [TEXT...|-]",
		Short: "Publish a message, or each line of input, to a topic",
		Long: `Wait for a subscriber, send one message to all subscribers of TOPIC, and exit.
The command fails if no subscriber appears within --wait. The words of TEXT are
joined by spaces; "-" sends standard input unchanged. Without TEXT, the message
is empty. To distribute files, use "zyre publish".

The connected subscribers get the message first. The command then waits up to
10 seconds for other nodes that it has discovered, and sends it to the
subscribers among them. It names those that do not answer in a warning.

With --lines, the command waits once, and then publishes each line of standard
input as soon as it is read, without its LF or CRLF. If a line is too large or
has no subscriber, the command continues, and fails at the end.

With --stay, the command does not wait for a subscriber. It runs until you stop
it, and retains the message or the latest line: subscribers that start later
also receive it.`,
		Example: `  zyre pub home/kitchen/temperature 21.5
  zyre pub home/door/camera - < snapshot.jpg
  seq 1000 | zyre pub counter --lines
  zyre pub home/mode away --stay`,
		Args: cli.Wants(1, -1, "TOPIC [TEXT...|-]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := p.parse(cmd, args); err != nil {
				return err
			}
			if p.stay {
				lifecycle.PrintsDiagnostics(cmd.Context())
				flags.Discard = true
				flags.IsClient = true
				return flags.WithNode(cmd, p.retain)
			}
			flags.Delivery = new(lifecycle.Delivery)
			if err := flags.WithNode(cmd, p.publish); err != nil {
				return err
			}
			if flags.Delivery.IsUnused() && !p.isEmpty {
				return fmt.Errorf("no subscriber of %q received the message: they have left, or do not accept one this large", p.topic)
			}
			return nil
		},
	}
	cli.DurationVar(cmd.Flags(), &p.wait, "wait", 3*time.Second, "`time` to wait for the first subscriber")
	cmd.Flags().BoolVar(&p.stay, "stay", false, "keep running, and retain the message for later subscribers")
	cmd.Flags().BoolVar(&p.lines, "lines", false, "publish each line of standard input as one message")
	flags.Add(cmd)
	return cmd
}

func (p *publisher) parse(cmd *cobra.Command, args []string) (err error) {
	p.topic = args[0]
	p.stderr = cmd.ErrOrStderr()
	if err := topic.CheckTopic(p.topic); err != nil {
		return &console.UsageError{Err: err}
	}
	if p.lines {
		p.stdin = cmd.InOrStdin()
		if len(args) > 1 && !slices.Equal(args[1:], []string{"-"}) {
			return console.Usagef("--lines reads standard input, and cannot be combined with TEXT")
		}
		return nil
	}
	p.payload, err = cli.Content(cmd, args[1:])
	if err != nil {
		return err
	}
	if len(args) == 1 && isPiped(cmd.InOrStdin()) {
		cmd.PrintErrln(`zyre: sending an empty message; pass "-" as TEXT to send standard input`)
	}
	if p.stay && len(p.payload) == 0 {
		cmd.PrintErrln("zyre: an empty message is not retained, so subscribers that start later receive nothing")
	}
	return nil
}

// publish sends the message to the connected subscribers, and then to late ones.
func (p *publisher) publish(ctx context.Context, node *zyre.Node, out *console.Printer) error {
	w := &lookup.Wait{Node: node, Time: p.wait, Notice: lookup.NoticeOn(p.stderr)}
	if err := lookup.AwaitSubscribers(ctx, w, out, p.topic); err != nil {
		return err
	}
	all := fanout.New(node, p.stderr)
	all.Expect(w, func() string { return lookup.UnreachableSubscribers(node) })
	if p.lines {
		return errors.Join(p.publishLines(ctx, node, all, out), finish(ctx, all, nil))
	}
	err := all.Publish(ctx, p.topic, p.payload)
	if err == nil {
		out.Object(jsonPublished{Type: "SENT", Topic: p.topic})
		_ = out.Flush() // WithNode reports a failure.
	}
	return finish(ctx, all, err)
}

// retain offers the message to all subscribers until ctx is done.
func (p *publisher) retain(ctx context.Context, node *zyre.Node, out *console.Printer) error {
	// Unlike PublishRetained, this waits for newer rules if the node has just started with old ones.
	if err := hooks.Guard(node).CheckOwnTopic(ctx, p.topic); err != nil {
		return err
	}
	if p.lines {
		return p.retainLines(ctx, node, out)
	}
	if err := node.PublishRetained(p.topic, p.payload); err != nil {
		return err
	}
	out.ReadyLine(node)
	out.Object(jsonPublished{Type: "SENT", Topic: p.topic, Retained: true})
	if err := out.Flush(); err != nil {
		return err
	}
	<-ctx.Done()
	return nil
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

// jsonPublished is the line of --json for the published message, or for all lines.
type jsonPublished struct {
	Type     string `json:"type"`
	Topic    string `json:"topic"`
	Retained bool   `json:"retained,omitempty"`
	Lines    *int   `json:"lines,omitempty"` // with --lines, how many were published
}
