// Package rosterfile has the signed text of a roster, the changes that its owner can make, and
// the folder in which a member keeps it. docs/protocols/roster.md describes the formats.
package rosterfile

import (
	"crypto/ed25519"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/access"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// The limits of a roster.
const (
	MaxSize    = 2 << 20 // bytes of the signed text
	MaxMembers = 10_000
	MaxRoles   = 32   // of one member
	maxFormer  = 1000 // removed members; the names of the oldest become free again
)

const (
	magic   = "zyre-roster"
	version = "1"
)

// Content is what the owner signs.
type Content struct {
	Owner   ed25519.PublicKey
	Serial  uint64
	Members []access.Member // the first is the owner's
	Former  []access.Member // removed members without their roles, the oldest first
	Rules   string          // lines that end with "\n", and have no blanks before that
}

// Roster is a Content with a good signature. It never changes.
type Roster struct {
	Content
	Text   []byte
	Hash   [sha256.Size]byte // of Text
	Policy *access.Policy
}

// Supersedes reports whether r replaces other, a roster of the same owner.
func (r *Roster) Supersedes(other *Roster) bool {
	if r.Serial != other.Serial {
		return r.Serial > other.Serial
	}
	return string(r.Hash[:]) > string(other.Hash[:])
}

// Undoes returns the members whose removal or admission in an older roster r undoes. That happens
// if the owner has signed r on a backup.
func (r *Roster) Undoes(older *Roster) (back, gone []string) {
	removed := map[curve.Key]bool{}
	for _, m := range r.Former {
		removed[m.Key] = true
	}
	for _, m := range older.Former {
		if _, listed := r.Policy.Member(m.Key); listed {
			back = append(back, m.Name)
		}
	}
	for _, m := range older.Members {
		if _, listed := r.Policy.Member(m.Key); !listed && !removed[m.Key] && len(r.Former) < maxFormer {
			gone = append(gone, m.Name)
		}
	}
	return back, gone
}

// body returns the text that the signature covers.
func (c *Content) body() []byte {
	text := fmt.Appendf(nil, "%s %s\nowner %x\nserial %d\n", magic, version, []byte(c.Owner), c.Serial)
	for _, m := range c.Members {
		words := append([]string{"member", m.Key.String(), m.Name}, m.Roles...)
		text = append(text, strings.Join(words, " ")+"\n"...)
	}
	for _, m := range c.Former {
		text = append(text, "former "+m.Key.String()+" "+m.Name+"\n"...)
	}
	for line := range strings.Lines(c.Rules) {
		text = append(text, strings.TrimSpace("rule "+line)+"\n"...)
	}
	return text
}

// Sign returns the roster with this content, or what is wrong with the content.
func (c *Content) Sign(key ed25519.PrivateKey) (*Roster, error) {
	body := c.body()
	return c.seal(body, ed25519.Sign(key, body))
}

// seal checks the content and its signature.
func (c *Content) seal(body, signature []byte) (*Roster, error) {
	if len(c.Owner) != ed25519.PublicKeySize || !ed25519.Verify(c.Owner, body, signature) {
		return nil, errors.New("its signature does not fit: it was edited or damaged")
	}
	text := fmt.Appendf(body, "signature %x\n", signature)
	if len(text) > MaxSize {
		return nil, fmt.Errorf("a roster has %d bytes at most, and this one has %d", MaxSize, len(text))
	}
	if err := c.checkMembers(); err != nil {
		return nil, err
	}
	rules, err := access.ParseRules(c.Rules)
	if err != nil {
		return nil, err
	}
	var reserved []string
	for _, m := range c.Former {
		reserved = append(reserved, m.Name)
	}
	return &Roster{*c, text, sha256.Sum256(text), access.OfRoster(c.Members, reserved, rules)}, nil
}

// Parse reads a roster and checks its signature. It accepts the encodings, line ends and extra
// blanks that editors leave. The caller must compare the owner.
func Parse(data []byte) (*Roster, error) {
	text, err := textfile.Decode(data)
	if err != nil {
		return nil, err
	}
	first, rest, _ := strings.Cut(strings.TrimSpace(text), "\n")
	switch words := strings.Fields(first); {
	case len(words) != 2 || words[0] != magic:
		return nil, errors.New("it is not a roster")
	case words[1] != version:
		return nil, fmt.Errorf("it has version %.10q, and this program reads version %s: update the program", words[1], version)
	}
	var p parser
	number := 1
	for line := range strings.Lines(rest) {
		number++
		if err := p.line(strings.TrimSpace(line)); err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
	}
	if p.signature == nil {
		return nil, errors.New("it has no signature: its end is missing")
	}
	p.Rules = p.rules.String()
	return p.seal(p.body(), p.signature)
}

type parser struct {
	Content
	rules     strings.Builder
	signature []byte
}

func (p *parser) line(line string) (err error) {
	kind, rest, _ := strings.Cut(line, " ")
	switch {
	case line == "":
	case p.signature != nil:
		return errors.New("text stands after the signature")
	case kind == "owner":
		p.Owner, err = parseHex(rest, ed25519.PublicKeySize)
	case kind == "serial":
		if p.Serial, err = strconv.ParseUint(rest, 10, 64); err != nil {
			return errors.New("the serial number is damaged")
		}
	case kind == "member":
		p.Members, err = appendMember(p.Members, rest)
	case kind == "former":
		p.Former, err = appendMember(p.Former, rest)
	case kind == "rule":
		p.rules.WriteString(rest + "\n")
	case kind == "signature":
		p.signature, err = parseHex(rest, ed25519.SignatureSize)
	default:
		return fmt.Errorf("%.20q begins no line of a roster", kind)
	}
	return err
}

func appendMember(members []access.Member, line string) ([]access.Member, error) {
	words := strings.Fields(line)
	if len(words) < 2 {
		return nil, errors.New("a member lacks its key or name")
	}
	key, err := curve.ParseKey(words[0])
	return append(members, access.Member{Key: key, Name: words[1], Roles: words[2:]}), err
}

func parseHex(text string, size int) ([]byte, error) {
	data, err := hex.DecodeString(strings.TrimSpace(text))
	if err != nil || len(data) != size {
		return nil, fmt.Errorf("it is cut or damaged: want %d hex digits", 2*size)
	}
	return data, nil
}
