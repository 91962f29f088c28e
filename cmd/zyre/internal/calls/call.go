package calls

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// callFlags are those of the command "call".
type callFlags struct {
	all, idempotent, raw bool
	to                   string
	wait, timeout        time.Duration
}

// NewCall returns the command "call".
func NewCall() *cobra.Command {
	flags := cli.MeshFlags{Brief: true}
	var f callFlags
	cmd := &cobra.Command{
		Use:   "call NAME [TEXT...|-]",
		Short: "Call a service, and print its answer",
		Long: `Send a request to one of the nodes that offer a service, and print what it
answers. The words of TEXT are joined by blanks; "-" alone sends what standard
input holds. NAME may have an endpoint: reverse.$stats.

If all nodes are busy, the call waits for one. Once a node has begun, the call
is not sent to another, unless --idempotent says that it may run twice. Output
that was printed already is not printed again; if the second node's output
differs from it, the call fails.`,
		Example: `  zyre call upper hello
  zyre call test --timeout 10m - < suite.txt
  zyre call status --all --json`,
		Args: cli.Wants(1, -1, "NAME [TEXT...|-]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(args[0], flags.JSON); err != nil {
				return err
			}
			body, err := cli.Content(cmd, args[1:])
			if err != nil {
				return err
			}
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *cli.Printer) error {
				return f.call(ctx, m, out, args[0], body)
			})
		},
	}
	fs := cmd.Flags()
	fs.BoolVar(&f.all, "all", false, "call every node that offers the service")
	fs.StringVar(&f.to, "to", "", "call this `peer` only: an ID, a name, or the first digits of an ID")
	fs.BoolVar(&f.idempotent, "idempotent", false, "call another node if the first one vanishes: the call may run twice")
	fs.BoolVar(&f.raw, "raw", false, "print the bytes of the answer, and nothing else")
	cli.DurationVar(fs, &f.wait, "wait", 3*time.Second, "`time` to wait for a node that offers the service")
	cli.DurationVar(fs, &f.timeout, "timeout", 0, "give up after this `time` (default: never)")
	flags.Add(cmd)
	flags.CompleteFirst(cmd, cli.ServiceNames)
	return cmd
}

func (f *callFlags) check(name string, json bool) error {
	offered, _, _ := strings.Cut(name, ".")
	switch {
	case f.wait < 0 || f.timeout < 0:
		return cli.Usagef("--wait and --timeout must not be negative")
	case f.all && f.to != "":
		return cli.Usagef("--all and --to exclude each other")
	case f.raw && (f.all || json):
		return cli.Usagef("--raw prints one answer as it is: leave out --all and --json")
	}
	if err := service.CheckName(offered); err != nil {
		return &cli.UsageError{Err: err}
	}
	return nil
}

func (f *callFlags) call(ctx context.Context, m *service.Mesh, out *cli.Printer, name string, body []byte) error {
	offered, _, _ := strings.Cut(name, ".")
	var opts []service.CallOption
	if f.to != "" {
		peer, err := cli.AwaitMember(ctx, m.Node(), out, "@"+offered, f.to, f.wait)
		if err != nil {
			return fmt.Errorf("among the nodes that offer %q: %w", offered, err)
		}
		opts = append(opts, service.To(peer.ID))
	}
	if err := f.await(ctx, m.Node(), out, offered); err != nil {
		return err
	}
	if f.idempotent {
		opts = append(opts, service.Idempotent())
	}
	ctx, cancel := cli.ForAtMost(ctx, f.timeout)
	defer cancel()
	stop := cli.DropEvents(m.Node())
	defer stop()
	began := time.Now()
	if f.all {
		var failed error
		for a, err := range m.CallAll(ctx, name, body, opts...) {
			if err != nil {
				out.Linef("%s: %s", cli.NameWithID(a.Name, a.Peer), cli.Escape(err.Error()))
				failed = errors.New("not all nodes have answered")
			} else {
				out.Linef("%s: %s", cli.NameWithID(a.Name, a.Peer), cli.Escape(strings.TrimSuffix(string(a.Body), "\n")))
			}
			out.Object(answerOf(a.Peer, a.Name, a.Body, err, time.Since(began)))
			if err := out.Flush(); err != nil {
				return err
			}
		}
		return failed
	}
	var by zyre.ID
	opts = append(opts, service.AnsweredBy(&by))
	if !out.JSON {
		return f.print(m.Stream(ctx, name, body, opts...), out)
	}
	answer, err := m.Call(ctx, name, body, opts...)
	peer, _ := m.Node().Peer(by)
	out.Object(answerOf(by, peer.Name, answer, err, time.Since(began)))
	return err
}

// await waits for a node that offers the service or, if all are called, until no more come.
func (f *callFlags) await(ctx context.Context, node *zyre.Node, out *cli.Printer, name string) error {
	group := "@" + name
	var err error
	if f.all {
		_, _, err = cli.AwaitMembers(ctx, node, out, group, f.wait)
	} else {
		offered := func() bool { return len(node.PeersByGroup(group)) > 0 }
		err = cli.AwaitFirst(ctx, node, f.wait, offered)
		if err == nil && !offered() {
			err = cmp.Or(ctx.Err(), context.DeadlineExceeded)
		}
	}
	if err != nil && ctx.Err() == nil && len(node.PeersByGroup(group)) == 0 {
		return fmt.Errorf("waited %v: no node offers %q; \"zyre services\" lists what there is", f.wait, name)
	}
	return err
}

// print writes an answer as it comes, and ends its last line unless --raw is set.
func (f *callFlags) print(pieces func(func([]byte, error) bool), out *cli.Printer) error {
	var last []byte
	for piece, err := range pieces {
		if err == nil {
			_, err = out.W.Write(piece)
		}
		if err = errors.Join(err, out.Flush()); err != nil {
			return err
		}
		if len(piece) > 0 {
			last = piece
		}
	}
	if !f.raw && len(last) > 0 && last[len(last)-1] != '\n' {
		_, err := io.WriteString(out.W, "\n")
		return err
	}
	return nil
}

// answer is an answer as --json prints it.
type answer struct {
	Type   string `json:"type"`
	Peer   string `json:"peer,omitempty"`
	Name   string `json:"name,omitempty"`
	Text   string `json:"text"`
	Body64 []byte `json:"body64,omitempty"`
	Error  string `json:"error,omitempty"`
	Code   int    `json:"code,omitempty"`
	Millis int64  `json:"ms"`
}

func answerOf(peer zyre.ID, name string, body []byte, err error, took time.Duration) answer {
	a := answer{Type: "ANSWER", Name: name, Millis: took.Milliseconds()}
	if peer != (zyre.ID{}) {
		a.Peer = peer.String()
	}
	if a.Text = string(body); !utf8.Valid(body) {
		a.Text, a.Body64 = "", body
	}
	if err != nil {
		a.Type, a.Error = "FAILED", err.Error()
		var failure *service.Failure
		if errors.As(err, &failure) {
			a.Code = failure.Code
		}
	}
	return a
}
