package rosterfile

import (
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

const (
	// defaultSerialBytes makes the chance of two equal names in a full roster less than one in a million.
	defaultSerialBytes = 6
	// serialChars lacks the dot and the colon, which separate endpoints, ports and topics in rules.
	serialChars = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	// ownName is the placeholder of rules for the member's name.
	ownName = "{name}"
	// recorderService is the one built-in service that needs a rule.
	recorderService = "zyre-inventory"
)

// CheckSerial returns an error if a device cannot append serial to the prefix of an invitation.
func CheckSerial(serial string) error {
	if strings.Trim(serial, serialChars) != "" {
		return fmt.Errorf("the serial %.80q may contain only ASCII letters, digits, - and _", serial)
	}
	return nil
}

func defaultSerial(key curve.Key) string { return hex.EncodeToString(key[:defaultSerialBytes]) }

func deviceName(prefix, serial string, key curve.Key) (string, error) {
	if err := CheckSerial(serial); err != nil {
		return "", err
	}
	if serial == "" {
		serial = defaultSerial(key)
	}
	name := prefix + "-" + serial
	if err := access.CheckWord(name); err != nil {
		return "", fmt.Errorf("the name %.80q %w", name, err)
	}
	return name, nil
}

// conflictOf returns why a new device cannot have a name, or "" if it can. The device chooses the name,
// so the name must not give it more than any other would. The comparison of patterns is expensive, and is
// skipped if name has already passed it with the same roster, checked.
func (e *enrollment) conflictOf(name string, checked *Roster) string {
	r := e.Roster
	word := access.Fold(name)
	isDevice := func(other Device) bool { return access.Fold(other.Name) == word }
	switch {
	case r.Policy.IsCurrent(name):
		return "belongs to another member"
	case r.Policy.IsReserved(name) || slices.ContainsFunc(e.Devices, isDevice):
		return "belongs to a removed member"
	}
	if why := e.privilegeOf(name); why != "" || r == checked {
		return why
	}
	rules, _ := access.ParseRules(r.Rules) // a signed roster's rules always parse
	if object := e.widenedObject(rules, name); object != "" {
		return fmt.Sprintf("would make %q in the rules overlap with other permissions", object)
	}
	return ""
}

// privilegeOf returns why more rules would apply to a name than to the invitation's roles, or "".
func (e *enrollment) privilegeOf(name string) string {
	word := access.Fold(name)
	isInvitedRole := func(in *Invitation) bool { return slices.Contains(foldedSet(in.Roles), word) }
	if e.Roster.Policy.IsRole(name) || slices.ContainsFunc(e.all.list, isInvitedRole) {
		return "is a role"
	}
	rules, _ := access.ParseRules(e.Roster.Rules) // a signed roster's rules always parse
	if slices.ContainsFunc(rules, func(rule access.Rule) bool { return access.Fold(rule.Who) == word }) {
		return "has rules of its own"
	}
	return ""
}

// widenedObject returns an object with {name} that, for this name only, overlaps with another object in the
// rules. Under the rule "write logs/{name}*", for example, s-1 could write the keys of s-12.
//
// It compares both directions, because s-1 may join first. It ignores verbs and case, which errs on the
// side of refusing.
func (e *enrollment) widenedObject(rules []access.Rule, name string) string {
	applies := append(foldedSet(e.in.Roles), access.Any)
	var all []string
	for _, rule := range rules {
		if !slices.Contains(applies, access.Fold(rule.Who)) {
			continue
		}
		for _, object := range rule.Objects {
			if !strings.Contains(object, ownName) {
				continue
			}
			if all == nil {
				all = e.Roster.expandedObjects(rules)
			}
			others := globsNear(expand(object, name), all)
			neutral := globsOf(expand(object, e.in.Prefix+"-\x00")) // no rule contains this serial
			for i, own := range globsOf(expand(object, name)) {
				if slices.ContainsFunc(others, func(other glob) bool { return own.isCloser(other, neutral[i]) }) {
					return object
				}
			}
		}
	}
	return ""
}

// expandedObjects returns the objects of the rules, with {name} replaced by each current and former name.
func (r *Roster) expandedObjects(rules []access.Rule) []string {
	objects := []string{recorderService}
	everyone := slices.Concat(r.Members, r.Former)
	for _, rule := range rules {
		for _, object := range rule.Objects {
			if !strings.Contains(object, ownName) {
				objects = append(objects, expand(object, ""))
				continue
			}
			for _, m := range everyone {
				objects = append(objects, expand(object, m.Name))
			}
		}
	}
	return objects
}

// expand returns an object of a rule in lower case, for one member.
func expand(object, name string) string {
	return strings.ToLower(strings.ReplaceAll(object, ownName, norm.NFC.String(name))) // as Content.Add stores it
}

// globsNear returns the globs of those objects that can overlap with own, because they agree with it up to
// the first wildcard. In a large roster, that excludes most.
func globsNear(own string, objects []string) (globs []glob) {
	ownStart, _, _ := strings.Cut(own, access.Any)
	for _, object := range objects {
		if start, _, _ := strings.Cut(object, access.Any); strings.HasPrefix(start, ownStart) || strings.HasPrefix(ownStart, start) {
			globs = append(globs, globsOf(object)...)
		}
	}
	return globs
}

// glob is a result of expand, or a pattern below it.
type glob struct {
	text  string
	parts []string // text, split at each wildcard
}

// globsOf returns all that an object can cover: itself, the keys or topics below it, and its endpoints.
func globsOf(object string) (globs []glob) {
	for _, text := range []string{object, object + "/*", object + ".*"} {
		globs = append(globs, glob{text, strings.Split(text, access.Any)})
	}
	return globs
}

// isCloser reports whether g covers, is covered by or intersects other, while neutral does not.
func (g glob) isCloser(other, neutral glob) bool {
	switch {
	case g.covers(other) && !neutral.covers(other):
		return true
	case other.covers(g) && !other.covers(neutral):
		return true
	}
	return g.intersects(other) && !neutral.intersects(other)
}

// covers reports whether g matches everything that other matches.
func (g glob) covers(other glob) bool {
	last := len(g.parts) - 1
	if last == 0 {
		return g.text == other.text
	}
	rest, found := strings.CutPrefix(other.text, g.parts[0])
	for i := 1; found && i < last; i++ {
		_, rest, found = strings.Cut(rest, g.parts[i])
	}
	return found && strings.HasSuffix(rest, g.parts[last])
}

// intersects reports whether some text matches both globs.
func (g glob) intersects(other glob) bool {
	if len(g.parts) == 1 || len(other.parts) == 1 {
		return g.covers(other) || other.covers(g)
	}
	agree := func(has func(s, part string) bool, a, b string) bool { return has(a, b) || has(b, a) }
	return agree(strings.HasPrefix, g.parts[0], other.parts[0]) &&
		agree(strings.HasSuffix, g.parts[len(g.parts)-1], other.parts[len(other.parts)-1])
}
