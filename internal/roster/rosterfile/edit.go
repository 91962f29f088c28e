package rosterfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// Draft returns an editable copy of the content, with the next serial number.
func (r *Roster) Draft() *Content {
	c := r.Content
	c.Serial++
	c.Members = slices.Clone(c.Members)
	c.Former = slices.Clone(c.Former)
	return &c
}

// checkMembers checks that keys and names are unique, and that no role is also a name.
func (c *Content) checkMembers() error {
	if len(c.Members) == 0 || len(c.Members) > MaxMembers {
		return fmt.Errorf("a roster must have 1 to %d members", MaxMembers)
	}
	keys := make(map[curve.Key]string, len(c.Members))
	names := make(map[string]string, len(c.Members))
	for _, m := range c.Members {
		if err := access.CheckWord(m.Name); err != nil {
			return fmt.Errorf("the name %.80q %w", m.Name, err)
		}
		word := access.Fold(m.Name)
		if other, taken := names[word]; taken {
			return fmt.Errorf("the name %q belongs to the member %q: choose another, or remove that member first", m.Name, other)
		}
		if other, taken := keys[m.Key]; taken {
			return fmt.Errorf("the key of %q belongs to the member %q: remove that member first", m.Name, other)
		}
		names[word] = m.Name
		keys[m.Key] = m.Name
	}
	for i, m := range c.Members {
		if i > 0 && slices.Equal(m.Roles, c.Members[i-1].Roles) { // as in most of a fleet
			continue
		}
		if err := checkRoles(m.Roles, names); err != nil {
			return err
		}
	}
	return nil
}

func checkRoles(roles []string, names map[string]string) error {
	if len(roles) > MaxRoles {
		return fmt.Errorf("a member can have at most %d roles", MaxRoles)
	}
	for _, role := range roles {
		if err := access.CheckWord(role); err != nil {
			return fmt.Errorf("the role %.80q %w", role, err)
		}
		if _, taken := names[access.Fold(role)]; taken {
			return fmt.Errorf("%q can't be both a name and a role, because rules do not distinguish them", role)
		}
	}
	return nil
}

// Find returns the index of the member with that name, or -1.
func (c *Content) Find(name string) int {
	word := access.Fold(name)
	return slices.IndexFunc(c.Members, func(m access.Member) bool { return access.Fold(m.Name) == word })
}

func (c *Content) mustFind(name string) (int, error) {
	i := c.Find(name)
	if i < 0 {
		return 0, fmt.Errorf("no member is named %.80q: zyre roster list shows the members", name)
	}
	return i, nil
}

// Add adds a member. If the key already has that name, Add only sets its roles.
func (c *Content) Add(key curve.Key, name string, roles []string) error {
	if i := c.Find(name); i > 0 && c.Members[i].Key == key {
		return c.SetRoles(name, roles)
	}
	c.Former = slices.DeleteFunc(c.Former, func(former access.Member) bool { return former.Key == key })
	c.Members = append(c.Members, access.Member{Key: key, Name: norm.NFC.String(name), Roles: cleanRoles(roles)})
	return c.checkMembers()
}

// Remove removes a member. No node can claim its name afterwards.
func (c *Content) Remove(name string) error {
	i, err := c.mustFind(name)
	if err != nil {
		return err
	}
	if i == 0 {
		return fmt.Errorf("%q is the owner, and can't be removed", c.Members[0].Name)
	}
	c.Former = append(c.Former, access.Member{Key: c.Members[i].Key, Name: c.Members[i].Name})
	c.Former = c.Former[max(0, len(c.Former)-maxFormer):]
	c.Members = slices.Delete(c.Members, i, i+1)
	return nil
}

// SetRoles replaces the roles of a member.
func (c *Content) SetRoles(name string, roles []string) error {
	i, err := c.mustFind(name)
	if err != nil {
		return err
	}
	c.Members[i].Roles = cleanRoles(roles)
	return c.checkMembers()
}

// cleanRoles removes duplicate roles, and normalizes the rest to NFC.
func cleanRoles(roles []string) []string {
	var clean []string
	seen := map[string]bool{}
	for _, role := range roles {
		if word := access.Fold(role); !seen[word] {
			seen[word] = true
			clean = append(clean, norm.NFC.String(role))
		}
	}
	return clean
}

// SetRules replaces the rules with the content of a file, in any encoding that textfile.Decode accepts.
// Each rule must refer to an existing member or role, or to one that the current rules mention.
func (c *Content) SetRules(file string) error {
	if len(file) > 2*MaxSize {
		return errors.New("the rules exceed the maximum size of a roster")
	}
	text, err := textfile.Decode([]byte(file))
	if err != nil {
		return err
	}
	var clean strings.Builder
	for line := range strings.Lines(strings.TrimRightFunc(text, unicode.IsSpace)) {
		clean.WriteString(strings.TrimRightFunc(line, unicode.IsSpace) + "\n")
	}
	rules, err := access.ParseRules(clean.String())
	if err != nil {
		return err
	}
	known := c.words()
	for _, rule := range rules {
		if !known[access.Fold(rule.Who)] {
			return fmt.Errorf("line %d: no member has the name or role %.80q: give a member that role first", rule.Line, rule.Who)
		}
	}
	c.Rules = clean.String()
	return nil
}

// words returns the folded names and roles that may appear in the first column of a rule.
func (c *Content) words() map[string]bool {
	known := map[string]bool{access.Any: true}
	for _, m := range c.Members {
		known[access.Fold(m.Name)] = true
		for _, role := range m.Roles {
			known[access.Fold(role)] = true
		}
	}
	// A rule for a role without members stays valid, so that removing a member does not invalidate the
	// user's rules file.
	present, _ := access.ParseRules(c.Rules) // already validated by SetRules
	for _, rule := range present {
		known[access.Fold(rule.Who)] = true
	}
	return known
}
