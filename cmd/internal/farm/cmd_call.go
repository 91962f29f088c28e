package farm

import (
	"context"
	"errors"
	"iter"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/farm/junit"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/zyre"
)

// callFlags holds the flags of "zyre call".
type callFlags struct {
	all, idempotent, raw bool
	to                   []string
	wait, timeout        time.Duration
	each                 eachFlags
	charsets             junit.Charsets
}

const callHelp = `Send a request to one of the nodes that offer a service, and print the answer.
The words of TEXT are joined with spaces; "-" sends standard input instead. NAME
may include an endpoint after a dot, as in users.get.

The answer is printed as it arrives. A newline is added to text that does not
end with one, and control characters are escaped on a terminal. --raw disables
both.

If all nodes are busy, the call waits. Once a node has started the call, it is
retried on another node only with --idempotent. Output that was already printed
is not repeated; if the second node's output differs from it, the call fails.

--all calls the connected nodes first. It then waits up to 10 seconds for others
that are still connecting, calls them too, and names those that do not answer in
a warning. --timeout applies to each call.

--each runs one job for each line of standard input, spread over all workers. It
prints each job as it finishes, or each line immediately with --live, and lists
the failures at the end. --timeout applies to each job. A job that passes after
a retry is reported as flaky. --resume skips the jobs that are already in the
--joblog file; add --idempotent to rerun those that did not pass. An input
without jobs is an error, unless you pass --allow-empty.

--with copies a directory to each worker that was started with --workspace. It
leaves out .git, files that git ignores, and the mesh's secret keys. --return
fetches files that the jobs write, and saves them in zyre-results/JOB-NUMBER,
replacing the results of earlier runs. --junit-from fetches the JUnit files that
the jobs write, so that --junit and the summary list each test. In a glob, **
matches any number of directories, and {slot} stands for $ZYRE_JOB_SLOT.

Servers that --setup starts run until the end, when --teardown runs, even after
Ctrl-C. Both, and --env, require workers that were started with --allow-setup.
--env, --include, --junit-from and --return may be repeated.

--with and --env need a secure mesh: see "zyre roster --help".`

// NewCall returns the command "call". Its --junit-from also reads the encodings of charsets, which may be nil.
func NewCall(charsets junit.Charsets) *cobra.Command {
	flags := cli.MeshFlags{Brief: true, IsClient: true}
	f := callFlags{charsets: charsets}
	cmd := &cobra.Command{
		Use:   "call NAME [TEXT...|-]",
		Short: "Call a service, and print its answer",
		Long:  callHelp,
		Example: `  zyre call upper hello
  zyre call test --timeout 10m - < suite.txt
  zyre call status --all --json
  (go list ./... > jobs.txt && zyre call test --each --with . < jobs.txt)
  zyre call test --each --with . --setup 'npm ci' --return out < files.txt`,
		Args: cli.Wants(1, -1, "NAME [TEXT...|-]"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := f.check(args[0], flags.JSON); err != nil {
				return err
			}
			if err := f.checkEach(cmd.Flags(), args); err != nil {
				return err
			}
			if f.each.on {
				lifecycle.RelaysErrors(cmd.Context())
				return f.callEach(cmd, &flags, args[0])
			}
			body, err := cli.Content(cmd, args[1:])
			if err != nil {
				return err
			}
			return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
				req := f.request(m, args[0], body)
				req.Stderr = cmd.ErrOrStderr()
				return req.GuardMTU(ctx, flags.MTU(), func(ctx context.Context) error { return f.call(ctx, req, out) })
			})
		},
	}
	fs := cmd.Flags()
	fs.BoolVar(&f.all, "all", false, "call every node that offers the service")
	cli.NamesVar(fs, &f.to, "to", "", "call only this `peer` (member or node name, ID or ID prefix); "+
		"with --each, also a role, or a list separated by commas")
	fs.BoolVar(&f.idempotent, "idempotent", false, "retry on another node if the first is lost; the call may run twice")
	fs.BoolVar(&f.raw, "raw", false, "print only the unmodified bytes of the answer")
	cli.DurationVar(fs, &f.wait, "wait", 3*time.Second, "`time` to wait for a node that offers the service")
	cli.DurationVar(fs, &f.timeout, "timeout", 0, "give up after this `time` (default: never)")
	f.each.add(fs)
	flags.Add(cmd)
	flags.CompleteFirst(cmd, cli.ServiceNames)
	return cmd
}

func (f *callFlags) check(name string, json bool) error {
	offered, _, _ := strings.Cut(name, ".")
	isFormatted := f.all || json
	switch {
	case f.all && len(f.to) > 0:
		return console.Usagef("--all and --to cannot be combined")
	case len(f.to) > 1 && !f.each.on:
		return console.Usagef("--to names %d peers, but a call goes to one: pass one of them, or use --each", len(f.to))
	case f.raw && isFormatted:
		return console.Usagef("--raw prints a single unmodified answer: omit --all and --json")
	}
	if err := service.CheckName(offered); err != nil {
		return &console.UsageError{Err: err}
	}
	return nil
}

func (f *callFlags) request(m *service.Mesh, name string, body []byte) *callRequest {
	return &callRequest{Mesh: m, Service: name, Body: body, To: f.to, All: f.all, Idempotent: f.idempotent, Wait: f.wait}
}

func (f *callFlags) call(ctx context.Context, req *callRequest, out *console.Printer) error {
	m := req.Mesh
	opts, err := req.Prepare(ctx, out)
	if errors.Is(err, access.ErrDenied) {
		out.Object(answerOf(zyre.ID{}, "", nil, err, 0))
	}
	if err != nil {
		return err
	}
	stop := lifecycle.DropEvents(m.Node())
	defer stop()
	if f.all {
		return callAll(ctx, req, out, opts, f.timeout)
	}
	ctx, cancel := lifecycle.WithOptionalTimeout(ctx, f.timeout)
	defer cancel()
	var by zyre.ID
	opts = append(opts, service.AnsweredBy(&by))
	if !out.JSON {
		return f.print(m.Stream(ctx, req.Service, req.Body, opts...), out)
	}
	began := time.Now()
	answer, err := req.Gather(ctx, opts)
	peer, _ := m.Node().Peer(by)
	out.Object(answerOf(by, peer.Name, answer, err, time.Since(began)))
	return err
}

// print streams an answer to the output.
func (f *callFlags) print(pieces iter.Seq2[[]byte, error], out *console.Printer) error {
	value := out.Value(f.raw)
	for piece, err := range pieces {
		if err == nil {
			err = value.Add(piece)
		}
		if err != nil {
			_ = value.End() // The first error is the one to report.
			return err
		}
	}
	return value.End()
}
