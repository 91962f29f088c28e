// Package mark encodes the last frame of a shout that a bridge has forwarded, which identifies its origin.
package mark

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Magic begins a mark.
const Magic = "ZBR1"

// A Mark is the origin of a shout, as claimed by a bridge.
type Mark struct {
	ID   string // the run and the number of the shout, or "-"
	Site string
	Peer zre.ID // the author; zero if it is unknown
	Name string // the name of the author
}

// Frame returns the encoded mark.
func (m Mark) Frame() []byte {
	b := wire.AppendFirst(make([]byte, 0, 160), Magic, "SHOUT", m.ID)
	b = wire.AppendLine(b, "site", Encode(m.Site))
	if m.Peer != (zre.ID{}) {
		b = wire.AppendLine(b, "peer", m.Peer.String())
	}
	return wire.AppendBody(wire.AppendLine(b, "name", Encode(m.Name)), nil)
}

// Cut returns the mark of a shout, and the frames before it. It reports false if the last frame is not a mark.
func Cut(frames [][]byte) (m Mark, before [][]byte, ok bool) {
	if len(frames) == 0 {
		return m, nil, false
	}
	last := frames[len(frames)-1]
	if !bytes.HasPrefix(last, []byte(Magic+" ")) {
		return m, nil, false
	}
	message, err := wire.Parse(Magic, last)
	if err != nil || string(message.Verb) != "SHOUT" {
		return m, nil, false
	}
	site, _ := message.Line("site")
	name, _ := message.Line("name")
	peer, _ := message.Line("peer")
	m.ID = message.Word(0)
	m.Peer, _ = zre.ParseID(peer)
	m.Name, _ = Decode(name)
	m.Site, ok = Decode(site)
	return m, frames[:len(frames)-1], ok && m.Site != ""
}

// Encode escapes a name for use in subjects and headers: every byte except letters, digits, "-"
// and "_" becomes "%" and two hex digits.
func Encode(name string) string {
	switch name {
	case "":
		return "-"
	case "-":
		return "%2D"
	}
	if strings.IndexFunc(name, special) < 0 {
		return name
	}
	var b strings.Builder
	for i := range len(name) {
		if special(rune(name[i])) {
			fmt.Fprintf(&b, "%%%02X", name[i])
		} else {
			b.WriteByte(name[i])
		}
	}
	return b.String()
}

// Decode parses the result of Encode, and reports whether it is well-formed.
func Decode(word string) (string, bool) {
	if word == "-" {
		return "", true
	}
	parts := strings.Split(word, "%")
	for i, part := range parts[1:] {
		digits := part[:min(2, len(part))]
		c, err := strconv.ParseUint(digits, 16, 8)
		if err != nil {
			return "", false
		}
		parts[i+1] = string([]byte{byte(c)}) + part[len(digits):]
	}
	name := strings.Join(parts, "")
	return name, word != "" && Encode(name) == word
}

func special(c rune) bool {
	switch {
	case '0' <= c && c <= '9', 'A' <= c && c <= 'Z', 'a' <= c && c <= 'z':
		return false
	}
	return c != '-' && c != '_'
}
