package mapcmd

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/lifecycle"
	"github.com/zyremesh/go-zyre/internal/base/naming"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/internal/shared/engine"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/shared"
)

// maxTTL is the longest TTL that members accept.
const maxTTL = 10 * 365 * 24 * time.Hour

// New returns the command "map".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "map",
		Short: "Read and write a replicated key-value store",
		Long: `Read and write a shared map: a key-value store that is replicated across nodes.
Each node that holds a replica is a member of the map. A map is available only
while at least one member is running, so start "zyre map keep" on a host that
stays online before you use the other commands.`,
		Example: `  zyre map keep lobby --file lobby.map   # on a machine that is always on
  zyre map set lobby color blue
  zyre map get lobby color
  zyre map watch lobby`,
		Args: cli.NoSuchCommand,
	}
	cmd.AddCommand(newGet(), newSet(), newDelete(), newList(), newWatch(), newKeep())
	return cmd
}

// withClient completes a command that accesses a map without becoming a member. The command's arguments
// are the map and either a key (if exact is true) or a prefix.
func withClient(c *cobra.Command, exact bool, work func(context.Context, *Client, *console.Printer) error) *cobra.Command {
	flags := &cli.MeshFlags{Discard: true, Brief: true, IsClient: true}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		r := &Client{Name: args[0], Exact: exact, Notes: cmd.ErrOrStderr()}
		if len(args) > 1 {
			r.Prefix = args[1]
		}
		if err := checkMap(r.Name); err != nil {
			return err
		}
		if err := engine.CheckKey(r.Prefix); err != nil && exact {
			return &console.UsageError{Err: err}
		}
		if strings.HasSuffix(r.Prefix, "*") && !exact {
			return console.Usagef("%q is a prefix, not a pattern: leave out the *", r.Prefix)
		}
		return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
			r.Mesh = m
			return work(ctx, r, out)
		})
	}
	flags.Add(c)
	flags.CompleteFirst(c, cli.MapNames)
	return c
}

func checkMap(name string) error {
	if service.CheckName(naming.MapService+name+".sync") != nil {
		return console.Usagef("map %q: expected 1 to 64 letters, digits, - and _", name)
	}
	return nil
}

func newGet() *cobra.Command {
	var raw bool
	c := &cobra.Command{
		Use:   "get MAP KEY",
		Short: "Print the value of a key",
		Long: `Print the value of a key. A newline is added to text that does not end with one,
and control characters are escaped if the output is a terminal. --raw disables
both.`,
		Args:    cli.Wants(2, 2, "MAP KEY"),
		Example: "  zyre map get lobby color",
	}
	c.Args = cobra.MatchAll(c.Args, func(cmd *cobra.Command, _ []string) error {
		if asJSON, _ := cmd.Flags().GetBool("json"); raw && asJSON {
			return console.Usagef("--raw and --json cannot be used together")
		}
		return nil
	})
	c.Flags().BoolVar(&raw, "raw", false, "print the exact bytes of the value")
	return withClient(c, true, func(ctx context.Context, r *Client, out *console.Printer) error {
		rec, err := r.Get(ctx)
		if err != nil {
			return err
		}
		if out.JSON {
			out.Object(entryOf(rec, "ENTRY"))
			return nil
		}
		value := out.Value(raw)
		if len(rec.Value) == 0 && !raw {
			out.Linef("")
		}
		if err := value.Add(rec.Value); err != nil {
			return err
		}
		return value.End()
	})
}

func newSet() *cobra.Command {
	var ttl time.Duration
	c := &cobra.Command{
		Use:   "set MAP KEY VALUE...",
		Short: "Set the value of a key",
		Args:  cli.Wants(3, -1, "MAP KEY VALUE..."),
		Long: `Set the value of a key and send it to all replicas of the map. The words of
VALUE are joined with spaces. If VALUE is "-", the value is read from standard
input. If some replicas store the map in a file, the command succeeds only once
at least one of them has saved the value.`,
		Example: "  zyre map set lobby color blue\n  zyre map set lobby sensor/attic 21.5 --ttl 10m",
	}
	c.Args = cobra.MatchAll(c.Args, func(*cobra.Command, []string) error {
		isInRange := ttl >= time.Millisecond && ttl <= maxTTL
		if ttl != 0 && !isInRange {
			return console.Usagef("--ttl %v: expected 1ms to 10 years", ttl)
		}
		return nil
	})
	cli.DurationVar(c.Flags(), &ttl, "ttl", 0, "let the entry expire after this `time` (default: never)")
	return withClient(c, true, func(ctx context.Context, r *Client, _ *console.Printer) error {
		value, err := cli.Content(c, c.Flags().Args()[2:])
		if err != nil {
			return err
		}
		request := wire.AppendFirst(nil, engine.Magic, "SET", r.Prefix)
		if ttl != 0 {
			request = wire.AppendNumber(request, "ttl", ttl.Milliseconds())
		}
		return r.Write(ctx, wire.AppendBody(request, value))
	})
}

func newDelete() *cobra.Command {
	c := &cobra.Command{
		Use:     "del MAP KEY",
		Short:   "Delete a key",
		Long:    "Delete a key from all replicas of a map. The command fails if the key does not\nexist.",
		Args:    cli.Wants(2, 2, "MAP KEY"),
		Example: "  zyre map del lobby color",
	}
	return withClient(c, true, func(ctx context.Context, r *Client, _ *console.Printer) error {
		if err := r.CheckWrite(ctx); err != nil {
			return err
		}
		if _, err := r.Get(ctx); err != nil {
			return err
		}
		return r.Write(ctx, wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "DEL", r.Prefix), nil))
	})
}

func newList() *cobra.Command {
	c := &cobra.Command{
		Use:     "ls MAP [PREFIX]",
		Short:   "List keys and values",
		Long:    "List the keys that begin with PREFIX and their values, sorted by key.",
		Args:    cli.Wants(1, 2, "MAP [PREFIX]"),
		Example: "  zyre map ls lobby\n  zyre map ls lobby sensor/",
	}
	return withClient(c, false, func(ctx context.Context, r *Client, out *console.Printer) error {
		entries, err := r.List(ctx)
		for _, key := range slices.Sorted(maps.Keys(entries)) {
			rec := entries[key]
			out.Object(entryOf(rec, "ENTRY"))
			out.Linef("%s = %s", console.Escape(key), console.Escape(string(rec.Value)))
		}
		return err
	})
}

func newWatch() *cobra.Command {
	c := &cobra.Command{
		Use:   "watch MAP [PREFIX]",
		Short: "Print keys and values, and then their changes",
		Long: `Print the keys that begin with PREFIX and their values, then print changes until
interrupted. If a key changes quickly, intermediate values can be skipped. This
command does not hold a replica of the map. If no replica is online, it waits
for one.`,
		Args:    cli.Wants(1, 2, "MAP [PREFIX]"),
		Example: "  zyre map watch lobby",
	}
	return withClient(c, false, func(ctx context.Context, r *Client, out *console.Printer) error {
		return r.Follow(ctx, func(rec Record) error { return printChange(out, rec) })
	})
}

func printChange(out *console.Printer, rec Record) error {
	switch {
	case rec.Ready:
		out.Object(entry{Type: "READY"})
	case rec.Deleted:
		out.Object(entry{Type: "DELETE", Key: rec.Key})
		out.Linef("%s %s is gone", out.Clock(), console.Escape(rec.Key))
	default:
		out.Object(entryOf(rec, "SET"))
		out.Linef("%s %s = %s", out.Clock(), console.Escape(rec.Key), console.Escape(string(rec.Value)))
	}
	return out.Flush()
}

func newKeep() *cobra.Command {
	var opts shared.Options
	flags := &cli.MeshFlags{Discard: true}
	c := &cobra.Command{
		Use:   "keep MAP",
		Short: "Run a replica of a map, and store it in a file",
		Args:  cli.Wants(1, 1, "MAP"),
		Long: `Run a replica of a shared map, so that the map stays available when all other
nodes are offline. With --file, the map also survives a restart. --flush batches
the writes to that file, which reduces wear on an SD card.

If the roster has rules, this node needs the "keep" permission for the map.
Without that permission, it can replicate only the keys that it is allowed to
write itself.`,
		Example: "  zyre map keep lobby --file lobby.map\n  zyre map keep readings --file readings.map --flush 5m",
	}
	c.RunE = func(cmd *cobra.Command, args []string) (err error) {
		if err := checkMap(args[0]); err != nil {
			return err
		}
		lifecycle.PrintsDiagnostics(cmd.Context())
		if opts.File == "" {
			cmd.PrintErrln("zyre: without --file, this map is kept only in memory")
		}
		opts.Logger = cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
		return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *console.Printer) error {
			defer WarnUnlessKeeper(m.Node(), args[0], cmd.ErrOrStderr())()
			return keep(ctx, m, args[0], opts, out)
		})
	}
	cli.PathVar(c.Flags(), &opts.File, "file", "store the map in this `file`")
	cli.DurationVar(c.Flags(), &opts.FlushInterval, "flush", 0,
		"`time` between batched writes to --file; changes made with \"map set\" are still saved immediately")
	flags.Add(c)
	flags.CompleteFirst(c, cli.MapNames)
	return c
}

func keep(ctx context.Context, m *service.Mesh, name string, opts shared.Options, out *console.Printer) error {
	sm, err := shared.Open(ctx, m, name, opts)
	if ctx.Err() != nil && isOnlyCanceled(err) {
		out.Linef("stopped before the map was synchronized")
		return nil
	}
	if err != nil {
		return err
	}
	keys := 0
	for range sm.All("") {
		keys++
	}
	out.Linef("keeps the map: %s", console.Count(keys, "key"))
	err = out.Flush()
	if err == nil {
		<-ctx.Done()
	}
	return errors.Join(err, lifecycle.CloseInTime(sm))
}

// isOnlyCanceled reports whether shared.Open was canceled, and has not also failed to save the map's file.
func isOnlyCanceled(err error) bool {
	if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) > 1 {
		return false
	}
	return errors.Is(err, context.Canceled)
}
