package talk

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/zyre"
)

// MaxName bounds a name that a person picks, in characters.
const MaxName = 32

// An Address identifies a person.
type Address struct {
	Node  zyre.ID `json:"node"`
	Guest string  `json:"guest,omitempty"` // empty for the host of the node
}

// ID returns the digits by which people tell namesakes apart.
func (a Address) ID() string {
	if a.Guest != "" {
		return a.Guest
	}
	return a.Node.String()
}

// A Who names a person.
type Who struct {
	Address
	Name string `json:"name"`           // a claim
	Host string `json:"host,omitempty"` // of a guest: the name that their host claims
	// Member is the name that the node has proved by its key. For a guest, it is that of the host.
	Member string `json:"member,omitempty"`
	// Doubtful means that the name could be taken for a proved one, and is not.
	Doubtful bool `json:"-"`
}

// String returns the name with its marks: ✓ before a proved name and ~ before a doubtful one, as in
// "✓ann", "~laptop (✓ann)" and "~Mia (guest of ✓ann)".
func (w Who) String() string {
	name := w.Name
	if w.Doubtful {
		name = "~" + name
	}
	switch {
	case w.Guest != "" && w.Member != "":
		return name + " (guest of ✓" + w.Member + ")"
	case w.Guest != "" && (w.Doubtful || !isModest(w.Host)):
		return name + " (guest of ~" + w.Host + ")"
	case w.Guest != "":
		return name + " (guest of " + w.Host + ")"
	case w.IsAuthenticated():
		return "✓" + w.Member
	case w.Member != "":
		return name + " (✓" + w.Member + ")"
	}
	return name
}

// IsAuthenticated reports whether the key of the person's node proves Name.
func (w Who) IsAuthenticated() bool {
	return w.Guest == "" && w.Member != "" && fold(w.Name) == fold(w.Member)
}

// forDisplay returns w as it is shown. The caller must hold mu.
func (c *Chat) forDisplay(w Who) Who {
	isOtherMember := w.Guest == "" && w.Member != "" && w.Node != c.node.ID()
	if isOtherMember && !w.IsAuthenticated() && c.isReserved(w.Name) {
		w.Name = w.Member // as the node does with a peer that claims the name of another key
	}
	w.Doubtful = !w.IsAuthenticated() && (c.hasAuthenticatedNames || !isModest(w.Name))
	return w
}

// isModest reports whether a name has nothing that looks like a check mark.
func isModest(name string) bool { return !strings.ContainsAny(name, "✓✔✅☑√🗸🗹") }

// fold returns the form in which people compare texts.
func fold(s string) string { return strings.ToLower(norm.NFKC.String(strings.TrimSpace(s))) }

// cleanName returns a name that a person has typed, without extra blanks.
func cleanName(name string) (string, error) {
	name = norm.NFC.String(strings.Join(strings.Fields(name), " "))
	isUnfit := func(r rune) bool {
		const joiner = '\u200d' // part of many emoji and Persian names, like the next
		const nonJoiner = '\u200c'
		isVisible := unicode.IsPrint(r) || r == joiner || r == nonJoiner
		return !isVisible || strings.ContainsRune(`()[]"~:`, r)
	}
	isLetter := func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }
	switch {
	case utf8.RuneCountInString(name) > MaxName:
		return "", fmt.Errorf("the name is too long: use up to %d characters", MaxName)
	case !utf8.ValidString(name) || strings.ContainsFunc(name, isUnfit) || !isModest(name):
		return "", errors.New(`a name cannot have check marks, invisible characters, or any of ( ) [ ] " ~ and the colon`)
	case !strings.ContainsFunc(name, isLetter):
		return "", errors.New("a name needs a letter or a digit")
	}
	return name, nil
}

// isReserved reports whether a name belongs to a key of the roster or keyring.
func (c *Chat) isReserved(name string) bool {
	_, reserved := c.node.Owners(name)
	return reserved
}
