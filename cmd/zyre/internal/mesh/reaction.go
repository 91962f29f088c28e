package mesh

import (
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
func newReaction(cmd *cobra.Command, on, args []string) (func(context.Context, *zyre.Event) error, error) {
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
		c := execute.Command{Args: args, Stderr: cmd.ErrOrStderr(), Env: environment(ev)}
		if len(ev.Frames) > 0 {
			c.Input = ev.Frames[0]
		}
		err := c.Run(ctx, func(b []byte) error {
			_, err := cmd.OutOrStdout().Write(b)
			return err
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
	env := []string{"ZYRE_TYPE=" + ev.Kind.String(), "ZYRE_PEER=" + ev.Peer.String()}
	text := ""
	if len(ev.Frames) > 0 {
		text = string(cli.Truncate(ev.Frames[0], maxVariable))
	}
	for _, v := range [][2]string{
		{"ZYRE_PEER_NAME=", ev.Name}, {"ZYRE_GROUP=", ev.Group}, {"ZYRE_ENDPOINT=", ev.Endpoint},
		{"ZYRE_REASON=", ev.Reason}, {"ZYRE_TEXT=", text},
	} {
		env = append(env, v[0]+execute.EnvironmentText(v[1]))
	}
	return env
}

// maxVariable bounds the text of a message in the environment: Linux refuses more than
// 128 KiB in one variable.
const maxVariable = 64 << 10
