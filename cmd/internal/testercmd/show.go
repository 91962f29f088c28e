package testercmd

import (
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/outfile"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/tester/check"
	"github.com/zyremesh/go-zyre/tester/history"
	"github.com/zyremesh/go-zyre/tester/sequence"
	"github.com/zyremesh/go-zyre/tester/trace"
	"github.com/zyremesh/go-zyre/zre"
)

// showOptions are the flags of zyre tester show.
type showOptions struct {
	node, peer string
	kinds      []string
	pair       []string
	svg        string
	check      bool
	sync       bool
	json       bool
}

func newTesterShow() *cobra.Command {
	var o showOptions
	cmd := &cobra.Command{
		Use:   "show FILE",
		Short: "Print and check the trace of a test",
		Long: `Print a trace file that another tester command wrote with --trace. You can
filter its records by node and kind, draw a sequence diagram of two nodes, or
check the trace again for violations of the library's guarantees.

Identify a node by its name or by a prefix of its ID. --kind accepts:

  node actions  up, crashed, closed, joined, left, whispered, shouted,
                refused (a whisper to an unknown peer)
  peer events   ENTER, EXIT, JOIN, LEAVE, EVASIVE, SILENT, LEADER,
                WHISPER, SHOUT
  annotations   fault, quiet (the faults are over), wire and read (a
                protocol message was sent or read)`,
		Example: `  zyre tester sim --seed 42 --trace 42.trace  # record a trace first
  zyre tester show 42.trace --node na --kind ENTER,EXIT,fault
  zyre tester show 42.trace --pair na,nb
  zyre tester show 42.trace --pair na,nb --svg pair.svg
  zyre tester show 42.trace --check --simulated`,
		Args: cli.Paths(1, 1, "FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(o.pair) != 0 && len(o.pair) != 2 {
				return console.Usagef("--pair: expected two nodes, such as na,nb")
			}
			if o.svg != "" && len(o.pair) == 0 {
				return console.Usagef("--svg requires --pair")
			}
			if err := outfile.Check(cmd, o.svg, outfile.Other); err != nil {
				return fmt.Errorf("--svg: %w", err)
			}
			out := console.NewPrinter(cmd.OutOrStdout(), o.json)
			return errors.Join(o.show(args[0], out), out.Flush())
		},
	}
	fs := cmd.Flags()
	fs.SortFlags = false
	fs.StringVar(&o.node, "node", "", "print only the actions and events of this `node`")
	fs.StringVar(&o.peer, "peer", "", "print only records whose peer is this `node`")
	fs.StringSliceVar(&o.kinds, "kind", nil, "print only records of these `kinds`")
	fs.StringSliceVar(&o.pair, "pair", nil, "draw a sequence diagram of these two `nodes`")
	cli.PathVar(fs, &o.svg, "svg", "write the diagram to this `file` as SVG")
	fs.BoolVar(&o.check, "check", false, "check the trace against the library's guarantees")
	fs.BoolVar(&o.sync, "simulated", false, "with --check: apply the stricter rules for traces from zyre tester sim")
	cli.JSONVar(fs, &o.json)
	return cmd
}

func (o *showOptions) show(file string, out *console.Printer) error {
	switch {
	case o.check:
		return o.judge(file, out)
	case len(o.pair) == 2:
		return o.draw(file, out)
	}
	kinds := map[history.Kind]bool{}
	for _, name := range o.kinds {
		k, err := history.ParseKind(name)
		if err != nil {
			return console.Usagef("--kind: %v", err)
		}
		kinds[k] = true
	}
	names := nodeNames{}
	return trace.Each(file, func(r *history.Record) error {
		names.note(r)
		matchesKind := len(kinds) == 0 || kinds[r.Kind]
		if !matchesKind || !names.passes(r.Node, o.node) || !names.passes(r.Peer, o.peer) {
			return nil
		}
		out.Object(struct {
			Type string `json:"type"`
			*history.Record
		}{r.Kind.String(), r})
		out.Linef("%s", console.Escape(r.String()))
		return nil
	})
}

// judge checks the records with the same rules as the original test, and prints the violations.
func (o *showOptions) judge(file string, out *console.Printer) error {
	suite := check.New(check.Config{Sync: o.sync})
	var last history.Record
	if err := trace.Each(file, func(r *history.Record) error {
		suite.Take(r)
		last = *r
		return nil
	}); err != nil {
		return err
	}
	suite.End(last.At)
	for _, v := range suite.Found() {
		printViolation(out, v.Error())
	}
	out.Linef("%d violations", suite.Count())
	return violated(suite.Count())
}

func (o *showOptions) draw(file string, out *console.Printer) error {
	names := nodeNames{}
	if err := trace.Each(file, func(r *history.Record) error { names.note(r); return nil }); err != nil {
		return err
	}
	var ids [2]zre.ID
	for i, who := range o.pair {
		id, err := names.find(who)
		if err != nil {
			return err
		}
		ids[i] = id
	}
	d := sequence.New(ids[0], ids[1])
	if err := trace.Each(file, func(r *history.Record) error { d.Take(r); return nil }); err != nil {
		return err
	}
	if o.svg != "" {
		return disk.SaveBytes(o.svg, 0o644, []byte(d.SVG()))
	}
	for line := range strings.Lines(d.Text()) {
		out.Linef("%s", console.Escape(strings.TrimRight(line, "\n")))
	}
	return nil
}

// nodeNames maps the IDs in a trace to node names.
type nodeNames map[zre.ID]string

func (n nodeNames) note(r *history.Record) {
	if r.Kind == history.Up {
		n[r.Node] = r.Name
	}
}

// is reports whether who is the name or an ID prefix of id.
func (n nodeNames) is(id zre.ID, who string) bool {
	if id.IsZero() {
		return false
	}
	return n[id] == who || strings.HasPrefix(id.String(), strings.ToUpper(who))
}

// passes reports whether id matches a filter, which is empty or names a node.
func (n nodeNames) passes(id zre.ID, filter string) bool { return filter == "" || n.is(id, filter) }

// find returns the node that matches who. If several match, it returns the one with the lowest ID.
func (n nodeNames) find(who string) (zre.ID, error) {
	var found zre.ID
	for id := range n {
		isLowest := found.IsZero() || id.Compare(found) < 0
		if n.is(id, who) && isLowest {
			found = id
		}
	}
	if found.IsZero() {
		return found, fmt.Errorf("no node in the trace has the name or ID prefix %q", who)
	}
	return found, nil
}
