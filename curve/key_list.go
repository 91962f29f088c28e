package curve

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/base/text/errtext"
)

// maxListed is the maximum number of keys in one list.
const maxListed = 64 << 10

// Listed is an entry in a key list: a public key and the name of its owner.
type Listed struct {
	Key  Key
	Name string // may be empty
}

// ParseKeys parses a list of public keys. It does not retain text. The input is either a CZMQ
// certificate, or one key per line, optionally followed by white space and a name. Empty lines and lines
// that begin with # are skipped. It tolerates the encodings and line endings that editors produce. The
// error matches [ErrKey] or [ErrCert].
func ParseKeys(text []byte) ([]Listed, error) {
	decoded, err := textfile.DecodeStored(text)
	if err != nil {
		return nil, errtext.New("curve: "+err.Error(), ErrKey, err)
	}
	if c, err := ParseCert(text); err == nil {
		return []Listed{{c.public, c.Metadata("name")}}, nil
	} else if hasCurveSection(decoded) {
		return nil, err
	}
	var list []Listed
	number := 0
	for line := range strings.Lines(decoded) {
		number++
		l, ok, err := parseListed(line)
		switch {
		case err != nil:
			return nil, fmt.Errorf("line %d: %w", number, err)
		case ok && len(list) == maxListed:
			return nil, fmt.Errorf("%w: more than %d keys in one list", ErrKey, maxListed)
		case ok:
			list = append(list, l)
		}
	}
	return list, nil
}

// hasCurveSection reports whether text is meant as a certificate. A key may start with the same letters
// as the section's name.
func hasCurveSection(text string) bool {
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, sectionCurve) {
			continue
		}
		if _, isKey, _ := parseListed(line); !isKey {
			return true
		}
	}
	return false
}

// parseListed reads one line. ok is false if the line has no key. No key begins with #, since five
// digits that start with # encode more than 32 bits. A key may be in quotes, as people copy it from
// a command line.
func parseListed(line string) (l Listed, ok bool, err error) {
	line = strings.TrimSpace(line)
	if line == "" || line[0] == '#' {
		return Listed{}, false, nil
	}
	text, name := line, ""
	if end := strings.IndexFunc(line, unicode.IsSpace); end >= 0 {
		text = line[:end]
		name = line[end:]
	}
	quote := text[:1]
	opensQuote := quote == `"` || quote == "'"
	if opensQuote && len(text) > 1 && strings.HasSuffix(text, quote) {
		text = text[1 : len(text)-1]
	}
	key, err := ParseKey(text)
	if err != nil {
		return Listed{}, false, err
	}
	return Listed{key, strings.TrimSpace(name)}, true, nil
}

// String returns the entry as a line of a key list, without a line ending.
func (l Listed) String() string { return strings.TrimSpace(l.Key.String() + " " + l.Name) }
