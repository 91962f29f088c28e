package model

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/zyre"
)

// MaxName limits the length of a name that a person chooses, in characters.
const MaxName = 32

// MaxGuests limits the guests of a chat.
const MaxGuests = 50

// An Address identifies a person.
type Address struct {
	Node  zyre.ID `json:"node"`
	Guest string  `json:"guest,omitempty"` // empty for the host of the node
}

// ID returns the hex ID that distinguishes people with the same name.
func (a Address) ID() string {
	if a.Guest != "" {
		return a.Guest
	}
	return a.Node.String()
}

// A Who contains a person's address and names.
type Who struct {
	Address
	Name string `json:"name"`           // claimed, not authenticated
	Host string `json:"host,omitempty"` // for a guest, the claimed name of their host
	// Member is the authenticated name of the node's key. For a guest, that is the host's key.
	Member string `json:"member,omitempty"`
	// KeyTag names the node's key. It is empty in an open mesh, and for the key that this chat has stored as the
	// owner of the node's ID.
	KeyTag string `json:"key_tag,omitempty"`
	// Doubtful means that Name is not authenticated, but could be mistaken for a name that is.
	Doubtful bool `json:"-"`
	// Tag is a prefix of the ID, set if somebody else has a name that looks the same. Show it after the name.
	Tag string `json:"-"`
}

// GuestNamed returns a guest of the host w.
func (w Who) GuestNamed(id, name string) Who {
	return Who{Node: w.Node, Guest: id, Name: name, Host: w.Name, Member: w.Member, KeyTag: w.KeyTag}
}

// String returns the name with ✓ before authenticated parts and ~ before doubtful ones, as in "✓ann",
// "~laptop (✓ann)" and "~Mia (guest of ✓ann)". Claimed names pass through QuoteName.
func (w Who) String() string {
	if w.IsAuthenticated() {
		return "✓" + w.Member
	}
	name := QuoteName(w.Name)
	if w.Doubtful {
		name = "~" + name
	}
	if note := w.Note(); note != "" {
		return name + " (" + note + ")"
	}
	return name
}

// Note returns the part of String that is in parentheses, such as "guest of ✓ann", or "".
func (w Who) Note() string {
	isHostDoubtful := w.Doubtful || HasCheckMark(w.Host)
	switch {
	case w.Guest != "" && w.Member != "":
		return "guest of ✓" + w.Member
	case w.Guest != "" && isHostDoubtful:
		return "guest of ~" + QuoteName(w.Host)
	case w.Guest != "":
		return "guest of " + QuoteName(w.Host)
	case w.Member != "" && !w.IsAuthenticated():
		return "✓" + w.Member
	}
	return ""
}

// IsAuthenticated reports whether Name is the name of the node's key.
func (w Who) IsAuthenticated() bool {
	return w.Guest == "" && w.Member != "" && Fold(w.Name) == Fold(w.Member)
}

// HasCheckMark reports whether a name contains a character that could pass for the mark of authentication.
func HasCheckMark(name string) bool {
	return strings.ContainsAny(name, "✓✔✅☑√🗸🗹⎷⍻🮱")
}

// Fold normalizes text for comparisons that ignore case, outer spaces and Unicode compatibility forms.
func Fold(s string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(s))) }

// LimitName cuts off a claimed name where its normalized form would exceed MaxNameBytes. One character can normalize
// to 18, and comparing names takes time in proportion to that form.
func LimitName(name string) string {
	size := 0
	for i, r := range name {
		grown := utf8.RuneLen(r)
		if r >= utf8.RuneSelf {
			compatible := norm.NFKD.PropertiesString(name[i:]).Decomposition()
			canonical := norm.NFD.PropertiesString(name[i:]).Decomposition()
			if len(compatible) != len(canonical) {
				grown = len(compatible)
			}
		}
		if size += grown; size > MaxNameBytes {
			return name[:i]
		}
	}
	return name
}

// CleanName validates a name that a person has chosen, and returns it with normalized spaces. It rejects
// the punctuation that Who.String uses, so that a name cannot imitate a mark.
func CleanName(name string) (string, error) {
	name = norm.NFC.String(strings.Join(strings.Fields(name), " "))
	isLetter := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	switch {
	case utf8.RuneCountInString(name) > MaxName:
		return "", fmt.Errorf("the name is too long: use up to %d characters", MaxName)
	case !utf8.ValidString(name) || hasHidden(name) || strings.ContainsAny(name, markPunctuation+"[]") || HasCheckMark(name):
		return "", errors.New(`a name cannot contain check marks, invisible characters, or any of ( ) [ ] " ~ and the colon`)
	case !strings.ContainsFunc(name, isLetter):
		return "", errors.New("a name must contain a letter or a digit")
	}
	return name, nil
}
