package access

import (
	"errors"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/curve"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
	"github.com/zyremesh/go-zyre/zre"
)

const (
	// maxKnownFile limits the file of known peers, in bytes: maxKnown of the longest
	// lines, and room for comments.
	maxKnownFile = 4 << 20
	// maxKnownName limits the length of a name in the file, in bytes. Names are informational only.
	maxKnownName = 64
)

// knownPeer is a line of the file of known peers, without the ID.
type knownPeer struct {
	key     curve.Key
	name    string
	entered bool // the peer has entered and is not in the file yet
	conns   int  // connections that claim the ID, if it is not in the file
}

// line returns the line for id: the ID, the key, and the name without control characters.
func (p knownPeer) line(id zre.ID) string {
	name := strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) {
			return '?'
		}
		return r
	}, p.name)
	for len(name) > maxKnownName {
		_, size := utf8.DecodeLastRuneInString(name)
		name = name[:len(name)-size]
	}
	return strings.TrimSpace(id.String()+" "+p.key.String()+" "+name) + "\n"
}

func writeKnown(path, text string) error { return disk.SaveBytes(path, 0o600, []byte(text)) }

// readKnown reads a file of known peers.
func readKnown(path string) (text string, peers map[zre.ID]knownPeer, err error) {
	text, err = textfile.ReadStored(path, maxKnownFile, textfile.OwnerWrites)
	if errors.Is(err, textfile.ErrZeros) {
		return "", nil, fmt.Errorf("%w, or remove it to trust the next key of each peer", err)
	}
	if err != nil {
		return "", nil, err
	}
	peers, err = parseKnown(text)
	if err != nil {
		return "", nil, fmt.Errorf("%s: %w; correct or remove that line", path, err)
	}
	return text, peers, nil
}

// parseKnown reads the lines of a file of known peers. It skips empty lines, and lines
// that begin with #.
func parseKnown(text string) (map[zre.ID]knownPeer, error) {
	peers := map[zre.ID]knownPeer{}
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		id, p, err := parseKnownLine(line)
		if _, twice := peers[id]; twice && err == nil {
			err = fmt.Errorf("%s is listed twice: keep only the line with the correct key", id)
		}
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		peers[id] = p
	}
	return peers, nil
}

func parseKnownLine(line string) (id zre.ID, p knownPeer, err error) {
	text, rest := cutWord(line)
	key, name := cutWord(rest)
	if id, err = zre.ParseID(text); err != nil {
		return id, p, err
	}
	p.name = name
	p.key, err = curve.ParseKey(key)
	return id, p, err
}
