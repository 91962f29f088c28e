package mesh

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/zyre"
)

// newReaction returns a function that runs a command for each event of the kinds in on.
func newReaction(cmd *cobra.Command, commands *execute.Supervisor, on, args []string) (func(context.Context, *zyre.Event) error, error) {
	var kinds []zyre.EventKind
	for _, word := range on {
		i := slices.IndexFunc(allKinds, func(k zyre.EventKind) bool { return strings.EqualFold(k.String(), word) })
		if i < 0 {
			return nil, cli.Usagef("--on %q: want enter, exit, join, leave, whisper, shout, leader, evasive or silent", word)
		}
		kinds = append(kinds, allKinds[i])
	}
	return func(ctx context.Context, ev *zyre.Event) error {
		if !slices.Contains(kinds, ev.Kind) {
			return nil
		}
		var input []byte
		if len(ev.Frames) > 0 {
			input = ev.Frames[0]
		}
		err := commands.Run(ctx, &execute.Command{
			Args:   args,
			Env:    environment(ev),
			Stdin:  bytes.NewReader(input),
			Stdout: cmd.OutOrStdout(),
			Stderr: cmd.ErrOrStderr(),
		})
		var failed *execute.FailedError
		if errors.As(err, &failed) {
			cmd.PrintErrf("zyre: %s: exit code %d\n", args[0], failed.Code)
			return nil // continue with the next event
		}
		if ctx.Err() != nil {
			return nil
		}
		return err
	}, nil
}

var allKinds = []zyre.EventKind{
	zyre.Enter, zyre.Exit, zyre.Join, zyre.Leave, zyre.Whisper, zyre.Shout, zyre.Leader, zyre.Evasive, zyre.Silent,
}

// environment returns the fields of an event as environment variables.
func environment(ev *zyre.Event) []string {
	text := ""
	if len(ev.Frames) > 0 {
		text = string(cli.Truncate(ev.Frames[0], maxVariable))
	}
	return []string{
		"ZYRE_TYPE=" + ev.Kind.String(),
		"ZYRE_PEER=" + ev.Peer.String(),
		"ZYRE_PEER_NAME=" + cli.Escape(ev.Name),
		"ZYRE_GROUP=" + cli.Escape(ev.Group),
		"ZYRE_ENDPOINT=" + cli.Escape(ev.Endpoint),
		"ZYRE_REASON=" + cli.Escape(ev.Reason),
		"ZYRE_TEXT=" + strings.ReplaceAll(text, "\x00", ""), // A variable cannot hold a zero byte.
	}
}

// maxVariable bounds the text of a message in the environment: Linux refuses more than
// 128 KiB in one variable.
const maxVariable = 64 << 10
