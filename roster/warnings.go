package roster

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// maxLoggedWarnings limits the warnings that a node logs for one version of the rules.
const maxLoggedWarnings = 5

// Warnings returns a sentence for each part of the rules that is valid, but probably a mistake: it allows
// nothing, or something other than it appears to. For example, "call port:80,443" allows port 80 and a
// service named 443. The rules apply as they are written. The wording may change between releases.
func (l *List) Warnings() []string {
	words := map[string]bool{access.Any: true}
	for _, m := range l.Members {
		for _, word := range append([]string{m.Name}, m.Roles...) {
			words[access.Fold(word)] = true
		}
	}
	rules, err := access.ParseRules(l.Rules)
	if err != nil {
		return []string{err.Error()} // the caller has edited the list
	}
	var all []string
	for _, rule := range rules {
		if !words[access.Fold(rule.Who)] {
			all = append(all, fmt.Sprintf("line %d of the rules refers to %q, but no member has that name or role; the rule will apply to the next member that gets it", rule.Line, rule.Who))
		}
		for _, slip := range access.Slips(rule) {
			all = append(all, fmt.Sprintf("line %d of the rules: %s %s", rule.Line, slip.Object, slip.Effect))
		}
	}
	return all
}

// logWarnings logs the warnings about the newest rules. It uses the level Info because only the owner can
// act on them, and every node of the mesh logs them.
func (x *exchanger) logWarnings() {
	if !x.log.Enabled(context.Background(), slog.LevelInfo) {
		return
	}
	all := listOf(x.newest).Warnings()
	for _, warning := range all[:min(len(all), maxLoggedWarnings)] {
		x.log.Info("a rule is probably a mistake", "warning", warning, "total", len(all))
	}
}
