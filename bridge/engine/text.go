package engine

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

// Magic begins the mark, which is the last frame of a shout that a bridge has forwarded.
const Magic = "ZBR1"

// Shout is a group message that is forwarded between sites.
type Shout struct {
	Site          string // the site where it originated
	Run           string // identifies the sending bridge's sequence for this group; "" if the shout is unnumbered
	Number        uint64 // sequence number, starting at 1 in each run
	Group         string
	Peer          zre.ID // the author
	Name          string // name of the author
	Frames        [][]byte
	retransmitted bool // it was resent in response to an Ask
}

func (s *Shout) size() int {
	n := len(s.Group) + len(s.Name) + 64
	for _, f := range s.Frames {
		n += len(f)
	}
	return n
}

// ID returns the run and the number in one word; "-" if there are none.
func (s *Shout) ID() string {
	if s.Run == "" {
		return "-"
	}
	return s.Run + "-" + strconv.FormatUint(s.Number, 10)
}

// ParseID parses the result of ID.
func ParseID(id string) (run string, number uint64, ok bool) {
	run, digits, _ := strings.Cut(id, "-")
	n, isNumber := wire.Number(digits)
	return run, uint64(n), isNumber && n > 0 && len(run) == 16
}

// Mark returns the frame that identifies the origin of a shout.
func (s *Shout) Mark() []byte {
	b := wire.AppendFirst(make([]byte, 0, 160), Magic, "SHOUT", s.ID())
	b = wire.AppendLine(b, "site", Encode(s.Site))
	if s.Peer != (zre.ID{}) {
		b = wire.AppendLine(b, "peer", s.Peer.String())
	}
	return wire.AppendBody(wire.AppendLine(b, "name", Encode(s.Name)), nil)
}

// ParseMark parses the mark of a shout to group. It reports false if the last frame is not a mark.
func ParseMark(group string, frames [][]byte) (s Shout, ok bool) {
	if len(frames) == 0 {
		return s, false
	}
	last := frames[len(frames)-1]
	if !bytes.HasPrefix(last, []byte(Magic+" ")) {
		return s, false
	}
	m, err := wire.Parse(Magic, last)
	if err != nil || string(m.Verb) != "SHOUT" {
		return s, false
	}
	s = Shout{Group: group, Frames: frames[:len(frames)-1]}
	s.Run, s.Number, _ = ParseID(m.Word(0))
	site, _ := m.Line("site")
	name, _ := m.Line("name")
	peer, _ := m.Line("peer")
	s.Peer, _ = zre.ParseID(peer)
	s.Name, _ = Decode(name)
	s.Site, ok = Decode(site)
	return s, ok && s.Site != ""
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
