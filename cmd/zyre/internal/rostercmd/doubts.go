package rostercmd

import (
	"context"
	"fmt"
	"strings"

	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/roster"
)

// maxDoubts bounds the warnings about rules.
const maxDoubts = 5

// spreadWithDoubts is like spread, after warnings about rules that allow nothing.
func spreadWithDoubts(ctx context.Context, s *session) error {
	list, err := roster.Read(s.dir)
	if err != nil {
		return err
	}
	if err := s.out.Flush(); err != nil {
		return err
	}
	all := doubts(list)
	for _, doubt := range all[:min(len(all), maxDoubts)] {
		s.cmd.PrintErrf("zyre: %s\n", console.Escape(doubt))
	}
	if len(all) > maxDoubts {
		s.cmd.PrintErrf("zyre: and %d more such rules\n", len(all)-maxDoubts)
	}
	return s.spread(ctx)
}

// doubts returns a sentence for each rule that is valid, and most likely not what its author means.
func doubts(list *roster.List) []string {
	words := map[string]bool{access.Any: true}
	for _, m := range list.Members {
		for _, word := range append([]string{m.Name}, m.Roles...) {
			words[access.Fold(word)] = true
		}
	}
	var all []string
	rules, _ := access.ParseRules(list.Rules) // those of a roster are valid
	for _, rule := range rules {
		if !words[access.Fold(rule.Who)] {
			all = append(all, fmt.Sprintf("line %d of the rules names %q, a name or role that no member has; it applies to the next member that gets it", rule.Line, rule.Who))
		}
		for _, object := range rule.Objects {
			if why := doubtAbout(rule.Verb, object); why != "" {
				all = append(all, fmt.Sprintf("line %d of the rules: %s allows nothing, because %s", rule.Line, object, why))
			}
		}
	}
	return all
}

func doubtAbout(verb access.Verb, object string) string {
	name, _, hasSlash := strings.Cut(object, "/")
	isNameAlone := verb == access.Keep || verb == access.Hold || verb == access.Vote
	isTopic := strings.HasPrefix(object, access.TopicPrefix)
	switch {
	case isTopic && verb != access.Write && verb != access.Any:
		return "the verb for topics is write"
	case isTopic && strings.ContainsAny(object, "+#"):
		return "the wildcard in rules is *, and a topic already includes everything below it"
	case strings.ContainsAny(object[:1], `"'`):
		return "quotes count as part of the name"
	case strings.HasPrefix(object, access.PortPrefix) && (verb == access.Call || verb == access.Serve) && !access.CanMatchPort(object):
		return "a port is a number from 1 to 65535 without leading zeros, and only * is a wildcard"
	case hasSlash && isNameAlone:
		return fmt.Sprintf("%s takes a name without a slash", verb)
	case verb != access.Publish && verb != access.Any && strings.ContainsAny(name, ";|?[]"):
		return "only commas separate names, and only * is a wildcard"
	}
	return ""
}
