package rostercmd

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/rosterfile"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/roster"
)

const noRules = "There are no rules: every member may do everything."

func newRules() *cobra.Command {
	var m meeting
	cmd := &cobra.Command{
		Use:   "rules [FILE]",
		Short: "Print the rules, or replace them",
		Long: `Print the rules, or replace them with those of FILE; - is standard input.
Without rules, every member may do everything. With rules, what no line allows
is refused, also to the owner. Every member can always read, whisper and shout.

  # who    may      what
  admin    *        *
  sensor   write    readings/{name}/*
  gateway  keep     readings, settings
  gateway  call     reboot
  *        serve    reboot

Who is a name, a role or *. {name} is the member's own name; * is any text.

  call, serve   a service, including its letters; or port:80 for streams
  write         map/key, or topic:TOPIC with everything below it
  keep          a map: to pass on what others have written
  publish       the name of a file
  hold, vote    a lease`,
		Example: `  zyre roster rules > rules.txt
  zyre roster rules rules.txt`,
		Args: cli.Paths(0, 1, "at most one FILE"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return m.run(cmd, printRules)
			}
			text, err := readRules(cmd, args[0])
			if err != nil {
				return err
			}
			return m.run(cmd, func(ctx context.Context, s *session) error { return setRules(ctx, s, args[0], text) })
		},
	}
	m.add(cmd)
	return cmd
}

// readRules reads a file or a pipe. It stops beyond what SetRules accepts.
func readRules(cmd *cobra.Command, path string) (string, error) {
	in := cmd.InOrStdin()
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer f.Close()
		in = f
	}
	text, err := io.ReadAll(io.LimitReader(in, 2*rosterfile.MaxSize+1))
	// An empty file usually means that the program that should have written it has failed.
	if decoded, notText := textfile.Decode(text); err == nil && notText == nil && strings.TrimSpace(decoded) == "" {
		return "", fmt.Errorf(`%s is empty: to remove all rules, and so allow everything, give a comment such as "# none"`, sourceName(path))
	}
	return string(text), err
}

func sourceName(path string) string {
	if path == "-" {
		return "standard input"
	}
	return path
}

func setRules(ctx context.Context, s *session, path, text string) error {
	current, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	if err := checkNewRules(current.Rules, text); err != nil {
		return fmt.Errorf("%s: %w", sourceName(path), err)
	}
	if err := roster.SetRules(s.dir, text); err != nil {
		if strings.HasPrefix(err.Error(), "line ") {
			return fmt.Errorf("%s: %w", path, err)
		}
		return err
	}
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	s.out.Linef("%s", describeRules(list))
	return spreadWithDoubts(ctx, s)
}

// describeRules says in one sentence what the rules mean.
func describeRules(list *roster.List) string {
	rules, _ := access.ParseRules(list.Rules) // those of a roster are valid
	switch len(rules) {
	case 0:
		return noRules
	case 1:
		return "There is 1 rule: what it does not allow is refused."
	}
	return fmt.Sprintf("There are %d rules: what none of them allows is refused.", len(rules))
}

func printRules(_ context.Context, s *session) error {
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	s.out.Object(struct {
		Type   string `json:"type"`
		Serial uint64 `json:"serial"`
		Text   string `json:"text"`
	}{"RULES", list.Serial, list.Rules})
	if list.Rules == "" {
		s.out.Linef("# %s", noRules)
	}
	for line := range strings.Lines(list.Rules) {
		s.out.Linef("%s", strings.TrimSuffix(line, "\n")) // rules have no control characters but tabs
	}
	return nil
}
