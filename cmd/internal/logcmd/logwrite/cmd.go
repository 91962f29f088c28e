package logwrite

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zyre"
)

// writeFlags holds the flags of "log write".
type writeFlags struct {
	mesh  cli.MeshFlags
	level string
	attrs []string
	wait  time.Duration
	parse bool

	requireStore bool
	originalTime bool
}

// NewCommand returns the command "write".
func NewCommand() *cobra.Command {
	f := writeFlags{mesh: cli.MeshFlags{Brief: true, IsClient: true, Discard: true}}
	cmd := &cobra.Command{
		Use:   "write TEXT...|-",
		Short: "Send a log line to the collectors",
		Long: `Send a log line to the mesh's collectors and exit. The words of TEXT are joined
by spaces. With "-", each line of standard input is sent as it arrives. Lines
are truncated to 24 KiB, with a warning.

With --parse, each line keeps the level that it states, and --level applies to
the others. The fields of journald's JSON, other JSON and logfmt become
attributes, even after a prefix of Docker Compose, kubectl, CRI or syslog.
Stack traces, and indented lines without a level, join the record before them.
Text beyond 24 KiB continues in a new record.

With --original-time, a record gets the time of the journal, Docker or CRI, or
else the timestamp of its line. Without a zone, that is in local time.
Searches find a line under its original time if that is at most 30 days old.

The command succeeds if at least one collector has committed the lines, and
warns about the others. It fails if no collector appears within --wait. While
only "log tail" receives the lines, it keeps reading its input, and fails at the
end. --require-store holds the lines for a collector instead, and
--require-store=false accepts a tail, with a warning.

During an outage, the command keeps reading into a buffer of 4 MiB. A full
buffer applies backpressure. Only then, or at the end of the input, does it give
up: after --wait, but not before a collector has made no progress for a minute,
or for 10 seconds if it is unreachable. It then reports how many lines it sent.

Connected collectors get the lines first. The command waits up to 10 seconds for
nodes that are still connecting, and names those that do not answer.

On Ctrl-C or SIGTERM, the command reads a pipe to its end, for at most 5
seconds, and sends what it has read. It fails if standard input is a file that
it has not read to the end.

All rules are in
` + cli.ManualURL + `guide/forwarding-logs.md`,
		Example: `  zyre log write "pump started"
  zyre log write --level error --attr bar=7.2 "pressure too high"
  journalctl -f -o json --all |
    zyre log write --parse --original-time --require-store --wait 1d -`,
		Args: cli.Wants(1, -1, "TEXT...|-"),
		RunE: f.run,
	}
	fs := cmd.Flags()
	fs.StringVar(&f.level, "level", "info", "severity `level` of the line: error, warning, info or debug")
	fs.StringArrayVar(&f.attrs, "attr", nil, "attach this `key=value` attribute to the line; may be repeated")
	fs.BoolVar(&f.parse, "parse", false, "read levels and attributes from the lines, and join stack traces")
	fs.BoolVar(&f.originalTime, "original-time", false, "with --parse, give each record the time that its line states")
	fs.BoolVar(&f.requireStore, "require-store", true, "fail unless the lines are stored; if given, also do not let \"log tail\" consume them")
	cli.DurationVar(fs, &f.wait, "wait", 3*time.Second, "`time` to wait for a collector")
	f.mesh.Add(cmd)
	return cmd
}

func (f *writeFlags) run(cmd *cobra.Command, args []string) error {
	level, err := ParseLevel(f.level)
	switch {
	case err != nil:
		return console.Usagef("--level %w", err)
	case f.originalTime && !f.parse:
		return console.Usagef("--original-time needs --parse, which reads the times from the lines")
	case f.mesh.Reports().Off:
		return console.Usagef("--report=false cannot be used here: the line would not reach the collectors")
	}
	attrs := map[string]any{}
	for _, attr := range f.attrs {
		key, value, ok := strings.Cut(attr, "=")
		if !ok || key == "" {
			return console.Usagef("--attr %q: expected key=value", attr)
		}
		attrs[key] = value
	}
	return f.mesh.WithNode(cmd, func(ctx context.Context, node *zyre.Node, _ *console.Printer) error {
		text := strings.Join(args, " ")
		// By default, a piped program keeps running while only a tail takes its lines. TEXT has no such program.
		awaitsStore := f.requireStore && (text != "-" || cmd.Flags().Changed("require-store"))
		w := &writer{level: level, attrs: attrs, usesOriginalTime: f.originalTime, mustStore: f.requireStore}
		w.delivery = delivery{node: node, reporter: f.mesh.Reporter(), wait: f.wait, awaitsStore: awaitsStore}
		w.stderr = cmd.ErrOrStderr()
		w.reporter.SetLevel(zrelog.Debug)
		switch {
		case text == "-" && f.parse:
			return newParsingWriter(w).copy(ctx, cmd.InOrStdin())
		case text == "-":
			return w.copy(ctx, cmd.InOrStdin())
		case f.parse:
			return newParsingWriter(w).send(ctx, text)
		}
		return w.send(ctx, text)
	})
}
