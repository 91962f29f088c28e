package rostercmd

import (
	"context"
	"fmt"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/roster"
)

// maxWarnings limits the number of warnings about rules that are printed.
const maxWarnings = 5

// warnAndDistribute warns about rules that allow nothing, and then calls distribute.
func warnAndDistribute(ctx context.Context, s *session) error {
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	if err := s.out.Flush(); err != nil {
		return err
	}
	all := ruleWarnings(list)
	for _, warning := range all[:min(len(all), maxWarnings)] {
		s.cmd.PrintErrf("zyre: %s\n", console.Escape(warning))
	}
	if len(all) > maxWarnings {
		s.cmd.PrintErrf("zyre: and %d more such rules\n", len(all)-maxWarnings)
	}
	return s.distribute(ctx)
}

// ruleWarnings returns a warning for each rule that is valid but probably a mistake.
func ruleWarnings(list *roster.List) []string {
	words := map[string]bool{access.Any: true}
	for _, m := range list.Members {
		for _, word := range append([]string{m.Name}, m.Roles...) {
			words[access.Fold(word)] = true
		}
	}
	var all []string
	rules, _ := access.ParseRules(list.Rules) // a signed roster's rules always parse
	for _, rule := range rules {
		if !words[access.Fold(rule.Who)] {
			all = append(all, fmt.Sprintf("line %d of the rules refers to %q, but no member has that name or role; the rule will apply to the next member that gets it", rule.Line, rule.Who))
		}
		for _, object := range rule.Objects {
			if why := access.Ineffective(rule.Verb, object); why != "" {
				all = append(all, fmt.Sprintf("line %d of the rules: %s allows nothing, because %s", rule.Line, object, why))
			}
		}
	}
	return all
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
