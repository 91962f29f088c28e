package rostercmd

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
	"github.com/zyremesh/go-zyre/roster"
)

// maxWarnings limits the warnings about rules, unless the command prints the rules themselves.
const maxWarnings = 5

// warnAndDistribute warns about rules that are probably mistakes, and then calls distribute.
func warnAndDistribute(ctx context.Context, s *session) error {
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	if err := s.warnAboutRules(list, maxWarnings); err != nil {
		return err
	}
	return s.distribute(ctx)
}

// warnAboutRules prints at most limit warnings on standard error, after the output so far.
func (s *session) warnAboutRules(list *roster.List, limit int) error {
	if err := s.out.Flush(); err != nil {
		return err
	}
	all := list.Warnings()
	for _, warning := range all[:min(len(all), limit)] {
		s.cmd.PrintErrf("zyre: %s\n", console.Escape(warning))
	}
	if len(all) > limit {
		s.cmd.PrintErrf("zyre: and %d more such rules\n", len(all)-limit)
	}
	return nil
}

// checkNewRules rejects a rules file that has a malformed object. It accepts one that the current rules
// already contain, so that they can still be edited. Syntax errors are left to roster.SetRules.
func checkNewRules(current, file string) error {
	type grant struct {
		verb   access.Verb
		object string
	}
	known := map[grant]bool{}
	old, _ := access.ParseRules(current) // a signed roster's rules always parse
	for _, rule := range old {
		for _, object := range rule.Objects {
			known[grant{rule.Verb, object}] = true
		}
	}
	text, _ := textfile.Decode([]byte(file))
	rules, _ := access.ParseRules(text)
	for _, rule := range rules {
		for _, object := range rule.Objects {
			if why := access.Malformed(rule.Verb, object); why != "" && !known[grant{rule.Verb, object}] {
				return fmt.Errorf("line %d: %s allows nothing, because %s", rule.Line, console.Escape(object), why)
			}
		}
	}
	return nil
}
