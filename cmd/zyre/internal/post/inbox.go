package post

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/execute"
	"github.com/zyremesh/go-zyre/internal/boxfile"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
)

// NewInbox returns the command "inbox".
func NewInbox() *cobra.Command {
	flags := &cli.MeshFlags{Discard: true}
	var box, name string
	var tries int
	cmd := &cobra.Command{
		Use:   "inbox [-- COMMAND...]",
		Short: "Receive letters, and send waiting ones",
		Long: `Receive the letters for this node, and send those that wait in its box. Without
a COMMAND, each letter is printed. Otherwise, COMMAND gets the letters on
standard input, one after the other, and prints the answer. Exit code 0
acknowledges the letter. After another exit code, both sides log the failure,
and the letter is sent again. ZYRE_PEER and ZYRE_PEER_NAME are the sender, and
ZYRE_KEY is the key of the letter, which stays the same if it is repeated.`,
		Example: `  zyre inbox
  zyre inbox --service print --tries 3 -- lp`,
		Args: func(cmd *cobra.Command, args []string) error {
			if cmd.ArgsLenAtDash() > 0 || cmd.ArgsLenAtDash() < 0 && len(args) > 0 {
				return cli.Usagef("want the command after --")
			}
			if len(args) == 0 {
				return nil
			}
			return execute.Check(args)
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := boxfile.CheckService(name); err != nil {
				return &cli.UsageError{Err: err}
			}
			if tries < 0 {
				return cli.Usagef("--tries %d: want 1 or more, or 0 for no limit", tries)
			}
			path, err := boxFile(box)
			if err != nil {
				return err
			}
			turn, err := awaitTurn(cmd, path)
			if err != nil {
				return err
			}
			defer turn.Close()
			return withBox(cmd, flags, path, func(ctx context.Context, b *letters.Box, m *service.Mesh, out *cli.Printer) error {
				_ = turn.Close() // Posts see from this that the box stays open.
				r := &reader{m: m, out: out, cmd: cmd, args: args, failures: failures{limit: tries}}
				if err := b.Receive(name, r.take); err != nil {
					return err
				}
				out.Linef("%s takes letters for %s", cli.NameWithID(m.Node().Name(), m.Node().ID()), name)
				if err := out.Flush(); err != nil {
					return err
				}
				<-ctx.Done()
				return nil
			})
		},
	}
	addBox(cmd, &box)
	cmd.Flags().StringVar(&name, "service", "inbox", "receive letters for this `name`")
	cmd.Flags().IntVar(&tries, "tries", 0, "refuse a letter after this `number` of failures of\nCOMMAND (default: never)")
	flags.Add(cmd)
	return cmd
}

// reader prints letters, or passes them to a command.
type reader struct {
	m    *service.Mesh
	out  *cli.Printer
	cmd  *cobra.Command
	args []string

	mu       sync.Mutex // one letter at a time
	failures failures
}

// letter is a letter as --json prints it.
type letter struct {
	Type   string  `json:"type"`
	Peer   string  `json:"peer"`
	Name   string  `json:"name"`
	Key    string  `json:"key"`
	Text   *string `json:"text,omitempty"`
	Body64 []byte  `json:"body64,omitempty"`
}

func (r *reader) take(ctx context.Context, d *letters.Delivery) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	from, _ := r.m.Node().Peer(d.From)
	var answer []byte
	if len(r.args) > 0 {
		var err error
		if answer, err = r.run(ctx, d, from.Name); err != nil {
			return nil, err
		}
	}
	l := letter{Type: "LETTER", Peer: d.From.String(), Name: from.Name, Key: d.Key}
	if text := string(d.Body); utf8.ValidString(text) {
		l.Text = &text
	} else {
		l.Body64 = d.Body
	}
	r.out.Object(l)
	r.out.Linef("%s %s: %s", time.Now().Format(time.DateTime), cli.NameWithID(from.Name, d.From), cli.Escape(strings.TrimSuffix(string(d.Body), "\n")))
	if err := r.out.Flush(); err != nil && len(r.args) == 0 {
		return nil, err // Printing is the effect of the letter.
	}
	return answer, nil
}

// maxOutput bounds what is kept of a command's output. It is more than a receipt takes, so that
// the box reports the answer as too long.
const maxOutput = 1 << 20

// run gives a letter to the command, and returns its output.
func (r *reader) run(ctx context.Context, d *letters.Delivery, sender string) ([]byte, error) {
	if refusal := r.failures.refusal(d.Key); refusal != nil {
		return nil, refusal // The sender has missed it.
	}
	c := execute.Command{Args: r.args, Input: d.Body, Stderr: r.cmd.ErrOrStderr(), Env: []string{
		"ZYRE_PEER=" + d.From.String(), "ZYRE_PEER_NAME=" + execute.EnvironmentText(sender), "ZYRE_KEY=" + d.Key,
	}}
	var answer []byte
	err := c.Run(ctx, func(b []byte) error {
		answer = append(answer, b[:min(len(b), maxOutput-len(answer))]...)
		return nil
	})
	if err == nil || errors.Is(ctx.Err(), context.Canceled) {
		return answer, err
	}
	var failed *execute.FailedError
	if errors.As(err, &failed) && failed.Line != "" {
		err = fmt.Errorf("the command ended with exit code %d: %s", failed.Code, failed.Line)
	}
	return nil, r.failures.add(d.Key, err)
}
