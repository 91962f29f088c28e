// Package maps has the commands of shared maps.
package maps

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/service"
	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/shared"
	"github.com/zyremesh/go-zyre/shared/engine"
)

// memberWait is how long a command waits for a member of the map.
const memberWait = 3 * time.Second

// New returns the command "map".
func New() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "map",
		Short: "Read and write state that all nodes share",
		Long: `A shared map is a set of keys and values that all its members hold. It lasts as
long as one of them is there: let one node keep it.`,
		Example: `  zyre map keep lobby --file lobby.map   # on a machine that is always on
  zyre map set lobby color blue
  zyre map get lobby color
  zyre map watch lobby`,
		Args: cli.NoSuchCommand,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newGet(), newSet(), newDelete(), newList(), newWatch(), newKeep())
	return cmd
}

// calling returns a command that has a member of the map do something. This node does not
// become a member: it needs neither the other entries nor a correct clock.
func calling(c *cobra.Command, work func(context.Context, *service.Mesh, []string) error) *cobra.Command {
	flags := &cli.MeshFlags{Discard: true, Brief: true}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if err := checkMap(args[0]); err != nil {
			return err
		}
		if err := engine.CheckKey(args[1]); err != nil {
			return &cli.UsageError{Err: err}
		}
		return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, _ *cli.Printer) error {
			hasMember := func() bool { return len(m.Node().PeersByGroup("@map/"+args[0])) > 0 }
			if err := cli.AwaitFirst(ctx, m.Node(), memberWait, hasMember); err != nil {
				return err
			}
			if !hasMember() && ctx.Err() == nil {
				return errors.New("no node has this map: start \"zyre map keep\" first")
			}
			return work(ctx, m, args)
		})
	}
	flags.Add(c)
	flags.CompleteFirst(c, cli.MapNames)
	return c
}

func checkMap(name string) error {
	if err := service.CheckName(name); err != nil || strings.Contains(name, ".") {
		return cli.Usagef("map %q: want 1 to 64 letters, digits, - and _", name)
	}
	return nil
}

// command returns a command that works on the map that its first argument names.
func command(c *cobra.Command, opts *shared.Options, work func(context.Context, *shared.Map, *cli.Printer, []string) error) *cobra.Command {
	flags := &cli.MeshFlags{Discard: true, Brief: opts == nil}
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if err := checkMap(args[0]); err != nil {
			return err
		}
		return flags.WithServices(cmd, func(ctx context.Context, m *service.Mesh, out *cli.Printer) error {
			o := shared.Options{}
			if opts != nil {
				o = *opts
			}
			logger, err := cli.NewLogger(cmd.ErrOrStderr(), flags.LogLevel)
			if err != nil {
				return err
			}
			o.Logger = logger
			sm, err := shared.Open(ctx, m, args[0], o)
			if err != nil {
				return err
			}
			err = work(ctx, sm, out, args[1:])
			last, cancel := context.WithTimeout(context.Background(), cli.CloseTimeout)
			defer cancel()
			return errors.Join(err, sm.Close(last))
		})
	}
	flags.Add(c)
	flags.CompleteFirst(c, cli.MapNames)
	return c
}

func newGet() *cobra.Command {
	return command(&cobra.Command{
		Use: "get MAP KEY", Short: "Print the value of a key", Long: "Print the value of a key, byte for byte.\nA line's end is added if there is none.", Args: cli.Wants(2, 2, "MAP KEY"), Example: "  zyre map get lobby color",
	}, nil, func(_ context.Context, sm *shared.Map, out *cli.Printer, args []string) error {
		e, ok := sm.Get(args[0])
		if !ok {
			return fmt.Errorf("the map has no key %q", args[0])
		}
		if out.JSON {
			out.Object(entryOf("ENTRY", args[0], &e))
			return nil
		}
		_, err := out.W.Write(e.Value)
		if err == nil && !strings.HasSuffix(string(e.Value), "\n") {
			out.Linef("")
		}
		return err
	})
}

// memberPatience ends a call when the last member has left. It outlasts the outages that a
// session survives.
var memberPatience = service.Patience(45 * time.Second)

func newSet() *cobra.Command {
	var ttl time.Duration
	c := &cobra.Command{
		Use: "set MAP KEY VALUE...", Short: "Write the value of a key", Args: cli.Wants(3, -1, "MAP KEY VALUE..."),
		Long: `Write the value of a key, and tell all members. The words of VALUE are joined by
blanks; "-" alone takes what standard input holds.`,
		Example: "  zyre map set lobby color blue\n  zyre map set lobby sensor/attic 21.5 --ttl 10m",
	}
	cli.DurationVar(c.Flags(), &ttl, "ttl", 0, "end the entry after this `time` (default: never)")
	calling(c, func(ctx context.Context, m *service.Mesh, args []string) error {
		value, err := cli.Content(c, args[2:])
		if err != nil {
			return err
		}
		request := wire.AppendFirst(nil, engine.Magic, "SET", args[1])
		if ttl != 0 {
			request = wire.AppendNumber(request, "ttl", ttl.Milliseconds())
		}
		_, err = m.Call(ctx, "map/"+args[0]+".write", wire.AppendBody(request, value), service.Idempotent(), memberPatience)
		return err
	})
	set := c.RunE
	c.RunE = func(cmd *cobra.Command, args []string) error {
		if ttl != 0 && ttl < time.Millisecond {
			return cli.Usagef("--ttl %v: want 1ms to 10 years", ttl)
		}
		return set(cmd, args)
	}
	return c
}

func newDelete() *cobra.Command {
	return calling(&cobra.Command{
		Use: "del MAP KEY", Short: "Delete a key", Long: "Delete a key, and tell all members. It is an error if the map has no such key.", Args: cli.Wants(2, 2, "MAP KEY"), Example: "  zyre map del lobby color",
	}, func(ctx context.Context, m *service.Mesh, args []string) error {
		var failure *service.Failure
		if _, err := m.Call(ctx, "map/"+args[0]+".get", []byte(args[1]), service.Idempotent(), memberPatience); errors.As(err, &failure) && failure.Code == 404 {
			return fmt.Errorf("the map has no key %q", args[1])
		} else if err != nil {
			return err
		}
		request := wire.AppendBody(wire.AppendFirst(nil, engine.Magic, "DEL", args[1]), nil)
		_, err := m.Call(ctx, "map/"+args[0]+".write", request, service.Idempotent(), memberPatience)
		return err
	})
}

func newList() *cobra.Command {
	return command(&cobra.Command{
		Use: "ls MAP [PREFIX]", Short: "List keys and values", Long: "List the keys that begin with PREFIX, sorted, with their values.", Args: cli.Wants(1, 2, "MAP [PREFIX]"), Example: "  zyre map ls lobby\n  zyre map ls lobby sensor/",
	}, nil, func(_ context.Context, sm *shared.Map, out *cli.Printer, args []string) error {
		for key, e := range sm.All(prefix(args)) {
			out.Object(entryOf("ENTRY", key, &e))
			out.Linef("%s = %s", cli.Escape(key), cli.Escape(string(e.Value)))
		}
		return nil
	})
}

func prefix(args []string) string {
	if len(args) == 0 {
		return ""
	}
	return args[0]
}

func newWatch() *cobra.Command {
	return command(&cobra.Command{
		Use: "watch MAP [PREFIX]", Short: "Print keys and values, and then every change", Long: "Print the keys that begin with PREFIX, with their values, and then every change\nuntil interrupted.", Args: cli.Wants(1, 2, "MAP [PREFIX]"), Example: "  zyre map watch lobby",
	}, nil, func(ctx context.Context, sm *shared.Map, out *cli.Printer, args []string) error {
		for c, err := range sm.Watch(ctx, prefix(args)) {
			switch {
			case ctx.Err() != nil:
				return nil
			case err != nil:
				return err
			case c.Ready:
				out.Object(entry{Type: "READY"})
			case c.New == nil:
				out.Object(entry{Type: "DELETE", Key: c.Key})
				out.Linef("%s %s is gone", out.Clock(), cli.Escape(c.Key))
			default:
				out.Object(entryOf("SET", c.Key, c.New))
				out.Linef("%s %s = %s", out.Clock(), cli.Escape(c.Key), cli.Escape(string(c.New.Value)))
			}
			if err := out.Flush(); err != nil {
				return err
			}
		}
		return nil
	})
}

func newKeep() *cobra.Command {
	opts := &shared.Options{}
	c := &cobra.Command{
		Use: "keep MAP", Short: "Stay as a member, and remember the map", Args: cli.Wants(1, 1, "MAP"),
		Long: `Stay as a member of a map, so that it lasts while all others are away. With
--file it also outlives this command.`,
		Example: "  zyre map keep lobby --file lobby.map",
	}
	cli.PathVar(c.Flags(), &opts.File, "file", "keep the map in this `file`")
	return command(c, opts, func(ctx context.Context, sm *shared.Map, out *cli.Printer, _ []string) error {
		n := 0
		for range sm.All("") {
			n++
		}
		out.Linef("keeps the map: %d keys", n)
		if err := out.Flush(); err != nil {
			return err
		}
		<-ctx.Done()
		return nil
	})
}

// entry is an entry or a change as --json prints it.
type entry struct {
	Type    string     `json:"type"`
	Key     string     `json:"key,omitempty"`
	Value   *string    `json:"value,omitempty"`
	Value64 []byte     `json:"value64,omitempty"`
	By      string     `json:"by,omitempty"`
	Time    *time.Time `json:"time,omitempty"`
}

func entryOf(kind, key string, e *shared.Entry) entry {
	j := entry{Type: kind, Key: key, By: e.By.String(), Time: &e.Time}
	if text := string(e.Value); utf8.ValidString(text) {
		j.Value = &text
	} else {
		j.Value64 = e.Value
	}
	return j
}
