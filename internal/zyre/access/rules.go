package access

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"
)

// Verb is a kind of action that rules control.
type Verb string

// The verbs, and their objects.
const (
	Call    Verb = "call"    // a service, including its letters
	Serve   Verb = "serve"   // a service, including its letters
	Write   Verb = "write"   // map/key
	Keep    Verb = "keep"    // a map
	Publish Verb = "publish" // the name of a file
	Hold    Verb = "hold"    // a lease
	Vote    Verb = "vote"    // a lease
)

// Any is the wildcard that matches every member, verb or text in a rule.
const Any = "*"

// ownName is the placeholder in an object for the name of the acting member.
const ownName = "{name}"

// maxObject is the maximum length of one object of a rule, in bytes.
const maxObject = 1024

var verbs = []Verb{Call, Serve, Write, Keep, Publish, Hold, Vote}

// Rule is one line of the access rules.
type Rule struct {
	Line    int      // starts at 1
	Who     string   // a name, a role or Any
	Verb    Verb     // may be Any
	Objects []string // patterns with Any and {name}
}

// ParseRules parses rules from text with "\n" line endings. It does not check that Who exists. An error
// includes the line number.
func ParseRules(text string) ([]Rule, error) {
	var rules []Rule
	number := 0
	for line := range strings.Lines(text) {
		number++
		rule, ok, err := parseRule(line)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		if ok {
			rule.Line = number
			rules = append(rules, rule)
		}
	}
	return rules, nil
}

// parseRule reads one line. ok is false if the line is empty or a comment.
func parseRule(line string) (rule Rule, ok bool, err error) {
	isControl := func(r rune) bool { return unicode.IsControl(r) && r != '\t' && r != '\n' }
	if !utf8.ValidString(line) || strings.ContainsFunc(line, isControl) {
		return Rule{}, false, errors.New("contains a control character or is not UTF-8: save the rules as plain text")
	}
	who, rest := cutWord(withoutComment(line))
	verb, rest := cutWord(rest)
	switch {
	case who == "":
		return Rule{}, false, nil
	case rest == "":
		return Rule{}, false, errors.New(`expected a member or role, a verb and an object, such as "gateway call reboot"`)
	}
	rule = Rule{Who: who, Verb: Verb(strings.ToLower(verb))}
	if rule.Verb != Any && !slices.Contains(verbs, rule.Verb) {
		return Rule{}, false, fmt.Errorf("unknown verb %.40q: expected call, serve, write, keep, publish, hold, vote or *", verb)
	}
	for object := range strings.SplitSeq(rest, ",") {
		object = norm.NFC.String(strings.TrimSpace(object))
		if err := checkObject(rule.Verb, object); err != nil {
			return Rule{}, false, err
		}
		rule.Objects = append(rule.Objects, object)
	}
	return rule, true, nil
}

// withoutComment removes a comment, which starts with a # at the beginning of a word.
func withoutComment(line string) string {
	previous := ' '
	for i, r := range line {
		if r == '#' && unicode.IsSpace(previous) {
			return line[:i]
		}
		previous = r
	}
	return line
}

// cutWord returns the first word of text and the rest, both trimmed of white space.
func cutWord(text string) (word, rest string) {
	text = strings.TrimSpace(text)
	end := strings.IndexFunc(text, unicode.IsSpace)
	if end < 0 {
		return text, ""
	}
	return text[:end], strings.TrimSpace(text[end:])
}

func checkObject(verb Verb, object string) error {
	mayHaveBlanks := verb == Write || verb == Publish || verb == Any
	switch {
	case object == "":
		return errors.New("a name is missing before or after a comma")
	case len(object) > maxObject:
		return fmt.Errorf("%.40q… is longer than %d bytes", object, maxObject)
	case !mayHaveBlanks && strings.ContainsFunc(object, unicode.IsSpace):
		return fmt.Errorf("%.80q contains a space: separate names with commas", object)
	case strings.ContainsAny(strings.ReplaceAll(object, ownName, ""), "{}"):
		return fmt.Errorf("%.80q contains braces: the only placeholder is %s", object, ownName)
	}
	return nil
}

// pattern is an object of a rule, split at each Any.
type pattern struct {
	parts   []string
	hasName bool // a part contains ownName
}

func newPattern(verb Verb, object string) pattern {
	if verb == Write && !strings.Contains(object, "/") {
		object += "/" + Any // a bare map name covers all its keys
	}
	return pattern{parts: strings.Split(object, Any), hasName: strings.Contains(object, ownName)}
}

// matches reports whether the pattern covers object for the member with that name.
func (p *pattern) matches(name, object string) bool {
	last := len(p.parts) - 1
	for i, part := range p.parts {
		if p.hasName {
			part = strings.ReplaceAll(part, ownName, name)
		}
		found := false
		switch {
		case last == 0:
			return object == part
		case i == 0:
			object, found = strings.CutPrefix(object, part)
		case i == last:
			found = strings.HasSuffix(object, part)
		default:
			_, object, found = strings.Cut(object, part)
		}
		if !found {
			return false
		}
	}
	return true
}

// matchesBelow reports whether the pattern covers any object that begins with prefix.
func (p *pattern) matchesBelow(name, prefix string) bool {
	first := strings.ReplaceAll(p.parts[0], ownName, name)
	wildcardReachesPrefix := len(p.parts) > 1 && strings.HasPrefix(prefix, first)
	return strings.HasPrefix(first, prefix) || wildcardReachesPrefix
}
