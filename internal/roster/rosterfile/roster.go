// Package rosterfile implements the signed roster format, the edits that the owner can make, and the
// directory in which a member stores its roster. docs/protocols/roster.md describes the formats.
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
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
	"github.com/zyremesh/go-zyre/internal/zyre/access"
)

// The limits of a roster.
const (
	MaxSize    = 2 << 20 // bytes of the signed text
	MaxMembers = 10_000
	MaxRoles   = 32   // per member
	maxFormer  = 1000 // removed members; older names become available again
)

const version = "1"

// Content is what the owner signs.
type Content struct {
	Owner   ed25519.PublicKey
	Serial  uint64
	Members []access.Member // the owner first
	Former  []access.Member // removed members, oldest first, without their roles
	Rules   string          // lines that end with "\n", without trailing white space
}

// Roster is a Content with a verified signature. It is immutable.
type Roster struct {
	Content
	Text   []byte
	Hash   [sha256.Size]byte // the SHA-256 digest of Text
	Policy *access.Policy
}

// Supersedes reports whether r replaces other, a roster of the same owner.
func (r *Roster) Supersedes(other *Roster) bool {
	if r.Serial != other.Serial {
		return r.Serial > other.Serial
	}
	return string(r.Hash[:]) > string(other.Hash[:])
}

// Undoes compares r with an older roster. It returns the removed members that r brings back, and the
// admitted members that r lacks. That happens if the owner based r on a restored backup.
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
	const usualLine = 80
	text := make([]byte, 0, usualLine*(len(c.Members)+len(c.Former)+4)+len(c.Rules))
	text = fmt.Appendf(text, "%s %s\nowner %x\nserial %d\n", formats.RosterMagic, version, []byte(c.Owner), c.Serial)
	for _, m := range c.Members {
		text = appendMemberLine(text, "member ", m)
	}
	for _, m := range c.Former {
		m.Roles = nil
		text = appendMemberLine(text, "former ", m)
	}
	for line := range strings.Lines(c.Rules) {
		text = append(text, strings.TrimSpace("rule "+line)+"\n"...)
	}
	return text
}

func appendMemberLine(text []byte, start string, m access.Member) []byte {
	text, _ = curve.AppendZ85(append(text, start...), m.Key[:]) // The length of a key is a multiple of 4.
	text = append(append(text, ' '), m.Name...)
	for _, role := range m.Roles {
		text = append(append(text, ' '), role...)
	}
	return append(text, '\n')
}

var errSignature = errors.New("its signature is invalid: the roster was edited or damaged")

// Sign validates and signs the content.
func (c *Content) Sign(key ed25519.PrivateKey) (*Roster, error) {
	if !c.Owner.Equal(key.Public()) {
		return nil, errSignature
	}
	// The result stands in for its parsed text, so it must be equal to that, and must not share the caller's roles.
	signed := *c
	signed.Members = withOwnRoles(c.Members)
	signed.Former = withOwnRoles(c.Former)
	body := signed.body()
	return signed.seal(body, ed25519.Sign(key, body))
}

func withOwnRoles(members []access.Member) (copies []access.Member) {
	copies = append(copies, members...)
	for i := range copies {
		copies[i].Roles = append([]string{}, copies[i].Roles...)
	}
	return copies
}

// seal validates the content, and builds the Roster. The signature must be valid.
func (c *Content) seal(body, signature []byte) (*Roster, error) {
	text := fmt.Appendf(body, "signature %x\n", signature)
	if len(text) > MaxSize {
		return nil, fmt.Errorf("a roster is limited to %d bytes, and this one has %d", MaxSize, len(text))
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

// Parse parses a roster and verifies its signature. It tolerates the encodings, line endings and extra
// white space that editors introduce. The caller must check that the owner is the expected one.
func Parse(data []byte) (*Roster, error) {
	text, err := textfile.DecodeStored(data)
	if err != nil {
		return nil, err
	}
	first, rest, _ := strings.Cut(strings.TrimSpace(text), "\n")
	switch words := strings.Fields(first); {
	case len(words) != 2 || words[0] != formats.RosterMagic:
		return nil, errors.New("it is not a roster")
	case words[1] != version:
		return nil, errtext.New(fmt.Sprintf("it has version %.10q, and this program reads version %s: update the program", words[1], version), disk.ErrNewer)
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
		return nil, errors.New("it has no signature: it was truncated")
	}
	p.Rules = p.rules.String()
	body := p.body()
	if len(p.Owner) != ed25519.PublicKeySize || !ed25519.Verify(p.Owner, body, p.signature) {
		return nil, errSignature
	}
	return p.seal(body, p.signature)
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
		return errors.New("unexpected text after the signature")
	case kind == "owner":
		p.Owner, err = parseHex(rest, ed25519.PublicKeySize)
	case kind == "serial":
		p.Serial, err = strconv.ParseUint(rest, 10, 64)
		if err != nil {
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
		return fmt.Errorf("unknown keyword %.20q", kind)
	}
	return err
}

func appendMember(members []access.Member, line string) ([]access.Member, error) {
	words := strings.Fields(line)
	if len(words) < 2 {
		return nil, errors.New("a member entry is missing its key or name")
	}
	key, err := curve.ParseKey(words[0])
	return append(members, access.Member{Key: key, Name: words[1], Roles: words[2:]}), err
}

func parseHex(text string, size int) ([]byte, error) {
	data, err := hex.DecodeString(strings.TrimSpace(text))
	if err != nil || len(data) != size {
		return nil, fmt.Errorf("it is truncated or damaged: expected %d hex digits", 2*size)
	}
	return data, nil
}
