package curve

import (
	"errors"
	"fmt"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// maxCert is the maximum size of a certificate file, in bytes.
const maxCert = 64 << 10

// The names in a certificate's text.
const (
	sectionMetadata = "metadata"
	sectionCurve    = "curve"
	namePublic      = "public-key"
	nameSecret      = "secret-key"
)

const (
	publicNotice = `#   ZeroMQ CURVE Public Certificate
#   Exchange securely, or use a secure mechanism to verify the contents
#   of this file after exchange. Store public certificates in your home
#   directory, in the .curve subdirectory.
`
	secretNotice = `#   ZeroMQ CURVE **Secret** Certificate
#   DO NOT PROVIDE THIS FILE TO OTHER USERS nor change its permissions.
`
)

// AppendPublic appends the certificate without its secret key to dst, in the text format of CZMQ's
// zcert (RFC 4, "Specification").
func (c *Cert) AppendPublic(dst []byte) []byte { return c.appendText(dst, publicNotice, false) }

// AppendSecret is like AppendPublic, but includes the secret key. The error matches [ErrCert] if there
// is none.
func (c *Cert) AppendSecret(dst []byte) ([]byte, error) {
	if !c.HasSecret() {
		return dst, fmt.Errorf("%w: the certificate has no secret key to write", ErrCert)
	}
	return c.appendText(dst, secretNotice, true), nil
}

func (c *Cert) appendText(dst []byte, notice string, secret bool) []byte {
	dst = append(dst, notice...)
	dst = append(dst, "\n"+sectionMetadata+"\n"...)
	for _, e := range c.meta {
		dst = appendEntry(dst, e.name, e.value)
	}
	dst = append(dst, sectionCurve+"\n"...)
	dst = appendEntry(dst, namePublic, c.public.String())
	if secret {
		dst = appendEntry(dst, nameSecret, Key(c.secret.bytes).String())
	}
	return dst
}

func appendEntry(dst []byte, name, value string) []byte {
	quote := `"`
	if strings.Contains(value, quote) {
		quote = "'"
	}
	return append(dst, "    "+name+" = "+quote+value+quote+"\n"...)
}

// ParseCert parses a public or secret certificate. It does not retain text. It tolerates the encodings,
// line endings and extra white space that editors produce. The error matches [ErrCert], and never quotes
// a value.
func ParseCert(text []byte) (*Cert, error) {
	if len(text) > maxCert {
		return nil, fmt.Errorf("%w: expected a text file of up to %d bytes", ErrCert, maxCert)
	}
	decoded, err := textfile.DecodeStored(text)
	if err != nil {
		return nil, errtext.New("curve: "+err.Error(), ErrCert, err)
	}
	var p certParser
	number := 0
	for line := range strings.Lines(decoded) {
		number++
		if err := p.line(strings.TrimRightFunc(line, unicode.IsSpace)); err != nil {
			return nil, fmt.Errorf("%w: line %d: %w", ErrCert, number, err)
		}
	}
	return p.cert()
}

// certParser holds the state of ParseCert.
type certParser struct {
	section        string
	meta           []entry
	public, secret string
}

// line reads one line: blank, a comment, "name" or "name = value". Sections and
// names that are not known are skipped.
func (p *certParser) line(line string) error {
	body := strings.TrimLeftFunc(line, unicode.IsSpace)
	if body == "" || body[0] == '#' {
		return nil
	}
	level := levelOf(line[:len(line)-len(body)])
	name, value, err := cutEntry(body)
	switch {
	case err != nil:
		return err
	case level == 0:
		p.section = name
	case level > 1:
	case p.section == sectionMetadata:
		return p.entry(name, value)
	case p.section == sectionCurve && name == namePublic:
		return setOnce(&p.public, value)
	case p.section == sectionCurve && name == nameSecret:
		return setOnce(&p.secret, value)
	}
	return nil
}

// levelOf returns the nesting level of an indentation. A level is a tab or four spaces, give or take one
// space.
func levelOf(indent string) int {
	columns := 0
	for _, r := range indent {
		if r == '\t' {
			columns += 4 - columns%4
		} else {
			columns++
		}
	}
	return (columns + 2) / 4
}

func (p *certParser) entry(name, value string) error {
	if err := checkEntry(name, value); err != nil {
		return err
	}
	if len(p.meta) == maxMetadata {
		return fmt.Errorf("more than %d metadata entries", maxMetadata)
	}
	for _, e := range p.meta {
		if e.name == name {
			return fmt.Errorf("duplicate metadata entry %s", name)
		}
	}
	p.meta = append(p.meta, entry{name, value})
	return nil
}

func setOnce(key *string, value string) error {
	if *key != "" {
		return errors.New("duplicate key")
	}
	if value = strings.TrimSpace(value); len(value) != keyChars {
		return fmt.Errorf("a key has %d characters, expected %d Z85 characters", len(value), keyChars)
	}
	*key = value
	return nil
}

// cutEntry splits a line without its indentation. A value may be quoted, and a
// comment may follow.
func cutEntry(line string) (name, value string, err error) {
	end := strings.IndexFunc(line, notOfName)
	if end < 0 {
		return line, "", nil
	}
	if end == 0 {
		return "", "", errors.New("the line does not start with a name")
	}
	name, rest := line[:end], strings.TrimLeftFunc(line[end:], unicode.IsSpace)
	rest, assigned := strings.CutPrefix(rest, "=")
	rest = strings.TrimSpace(rest)
	if !assigned {
		if rest != "" && rest[0] != '#' {
			return "", "", fmt.Errorf("expected = after %.40q", name)
		}
		return name, "", nil
	}
	if strings.HasPrefix(rest, `"`) || strings.HasPrefix(rest, "'") {
		value, after, closed := strings.Cut(rest[1:], rest[:1])
		after = strings.TrimSpace(after)
		hasTrailingText := after != "" && after[0] != '#'
		if !closed || hasTrailingText {
			return "", "", fmt.Errorf("the value of %.40q has no closing quote", name)
		}
		return name, value, nil
	}
	value, _, _ = strings.Cut(rest, "#")
	return name, strings.TrimSpace(value), nil
}

// cert validates the parsed fields, and returns the certificate.
func (p *certParser) cert() (*Cert, error) {
	if p.public == "" {
		return nil, fmt.Errorf("%w: no %s in section %s", ErrCert, namePublic, sectionCurve)
	}
	public, err := ParseKey(p.public)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrCert, namePublic, err)
	}
	c := &Cert{public: public, meta: p.meta}
	if p.secret == "" {
		return c, nil
	}
	secret, err := ParseKey(p.secret)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", ErrCert, nameSecret, err)
	}
	s := newSecretKey(secret)
	if s.public() != public {
		return nil, fmt.Errorf("%w: the public key does not match the secret key", ErrCert)
	}
	c.secret = s
	return c, nil
}
