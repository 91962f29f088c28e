package letterscmd

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/execute"
	"github.com/zyremesh/go-zyre/cmd/internal/lookup"
	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// reader prints letters, or passes them to a command.
type reader struct {
	node     *zyre.Node
	service  string
	out      *console.Printer
	stderr   io.Writer
	commands *execute.Supervisor
	args     []string
	open     context.Context // canceled when no more commands may start

	mu       sync.Mutex // one letter at a time
	failures BoxFailures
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

func (r *reader) handle(ctx context.Context, d *letters.Delivery) ([]byte, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	// The rules may have changed while the letter waited for the lock.
	if err := access.AdmitService(hooks.Guard(r.node), d.FromKey, r.service, d.Body); err != nil {
		return nil, service.Fail(access.RefusalCode, err.Error())
	}
	from := lookup.CallerName(r.node, d.From, d.FromKey)
	var answer []byte
	if len(r.args) > 0 {
		var err error
		if answer, err = r.run(ctx, d, from); err != nil {
			return nil, err
		}
	}
	l := letter{Type: "LETTER", Peer: d.From.String(), Name: from, Key: d.Key}
	if text := string(d.Body); utf8.ValidString(text) {
		l.Text = &text
	} else {
		l.Body64 = d.Body
	}
	r.out.Object(l)
	r.out.Linef("%s %s: %s", time.Now().Format(time.DateTime), console.NameWithID(from, d.From), console.Escape(strings.TrimSuffix(string(d.Body), "\n")))
	if err := r.out.Flush(); err != nil && len(r.args) == 0 {
		return nil, err // Without a command, an unprinted letter has not been handled.
	}
	return answer, nil
}

// maxOutput is the maximum size of a response that a box stores.
const maxOutput = 64 << 10

var (
	errTooMuchOutput = service.Fail(413, "the command was stopped because it printed more than 64 KiB, the limit for a response")
	errShuttingDown  = fmt.Errorf("the inbox is shutting down: %w", service.ErrBusy)
	errInterrupted   = errors.New("the command was interrupted because the inbox is shutting down")
)

// run passes a letter to the command, and returns the command's output.
func (r *reader) run(ctx context.Context, d *letters.Delivery, sender string) ([]byte, error) {
	counted := d.Key + access.ServiceScope(hooks.Guard(r.node).Policy(), d.FromKey)
	if refusal := r.failures.Refusal(counted); refusal != nil {
		return nil, refusal // The sender missed the earlier rejection.
	}
	if r.open.Err() != nil {
		return nil, errShuttingDown
	}
	var answer []byte
	stderr := &execute.LastLine{W: r.stderr}
	env := []string{"ZYRE_PEER=" + d.From.String(), "ZYRE_PEER_NAME=" + console.Escape(sender), "ZYRE_KEY=" + d.Key}
	command := &execute.Command{
		Args:  r.args,
		Env:   append(env, lookup.PeerVariables(r.node, d.FromKey)...),
		Stdin: bytes.NewReader(d.Body),
		Stdout: execute.WriterFunc(func(piece []byte) error {
			if len(answer)+len(piece) > maxOutput {
				return errTooMuchOutput
			}
			answer = append(answer, piece...)
			return nil
		}),
		Stderr: stderr,
	}
	err := r.commands.Run(ctx, command)
	if command.WasInterrupted(r.open, err) {
		return nil, errInterrupted
	}
	if err == nil || errors.Is(err, context.Canceled) || errors.Is(err, errTooMuchOutput) {
		return answer, err
	}
	if line := stderr.String(); line != "" {
		err = fmt.Errorf("%w: %s", err, line)
	}
	return nil, r.failures.Add(counted, err)
}
