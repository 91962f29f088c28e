package engine

import (
	"strconv"
	"strings"

	"github.com/zyremesh/go-zyre/internal/bridge/mark"
	"github.com/zyremesh/go-zyre/internal/service/wire"
	"github.com/zyremesh/go-zyre/zre"
)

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
	return mark.Mark{ID: s.ID(), Site: s.Site, Peer: s.Peer, Name: s.Name}.Frame()
}

// ParseMark parses the mark of a shout to group. It reports false if the last frame is not a mark.
func ParseMark(group string, frames [][]byte) (Shout, bool) {
	m, before, ok := mark.Cut(frames)
	if !ok {
		return Shout{}, false
	}
	s := Shout{Site: m.Site, Group: group, Peer: m.Peer, Name: m.Name, Frames: before}
	s.Run, s.Number, _ = ParseID(m.ID)
	return s, true
}
