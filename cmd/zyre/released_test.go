package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/zyremesh/go-zyre/internal/suite/compat"
)

// TestReleased fails if a command or flag of the last release is missing, or if a flag now needs a value.
func TestReleased(t *testing.T) {
	promised := compat.Promised(t, "testdata/released.txt", func() []string { return commandLine(newRoot(), false) })
	compat.Check(t, "../..", compat.CommandLine, missing(promised, commandLine(newRoot(), true)))
}

func TestMissingFindsCommandsAndFlags(t *testing.T) {
	then := []string{"zyre ping: --count= --json -c=", "zyre peers:"}
	for _, c := range []struct{ now, gone []string }{
		{then, nil},
		{[]string{"zyre peers: --all", "zyre ping: --count= --every= --json -c="}, nil},
		{[]string{"zyre peers:"}, []string{"zyre ping"}},
		{[]string{"zyre peers:", "zyre ping: --count= --json= -c="}, []string{"zyre ping --json"}},
	} {
		if gone := missing(then, c.now); !slices.Equal(gone, c.gone) {
			t.Errorf("now %q: missing %q, want %q", c.now, gone, c.gone)
		}
	}
}

// missing returns the commands and flags that are listed in then but not in now.
func missing(then, now []string) []string {
	flags := map[string][]string{}
	for _, line := range now {
		name, rest, _ := strings.Cut(line, ":")
		flags[name] = strings.Fields(rest)
	}
	var gone []string
	for _, line := range then {
		name, rest, _ := strings.Cut(line, ":")
		if _, ok := flags[name]; !ok {
			gone = append(gone, name)
			continue
		}
		for f := range strings.FieldsSeq(rest) {
			if !slices.Contains(flags[name], f) {
				gone = append(gone, name+" "+f)
			}
		}
	}
	return gone
}

// commandLine lists a command and its subcommands with their flags, one command a line:
//
//	zyre ping: --count= --json -c=
//
// "=" marks a flag that takes a value. A release promises no hidden commands, but a
// later one may hide those that it replaces.
func commandLine(cmd *cobra.Command, hidden bool) []string {
	var flags []string
	add := func(f *pflag.Flag) {
		value := "="
		if f.NoOptDefVal != "" {
			value = ""
		}
		flags = append(flags, "--"+f.Name+value)
		if f.Shorthand != "" {
			flags = append(flags, "-"+f.Shorthand+value)
		}
	}
	cmd.LocalFlags().VisitAll(add)
	cmd.InheritedFlags().VisitAll(add)
	slices.Sort(flags)
	names := []string{cmd.CommandPath()}
	for _, alias := range cmd.Aliases {
		names = append(names, cmd.Parent().CommandPath()+" "+alias)
	}
	var lines []string
	for _, name := range names {
		lines = append(lines, strings.TrimSpace(name+": "+strings.Join(flags, " ")))
	}
	for _, sub := range cmd.Commands() {
		if hidden || !sub.Hidden {
			lines = append(lines, commandLine(sub, hidden)...)
		}
	}
	return lines
}
