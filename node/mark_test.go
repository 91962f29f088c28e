package node

import (
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// confirm plays "confirm [unacknowledged BYTES]", which calls Confirm for the undecided marks.
func (s *script) confirm(l *enginetest.Line) (out string) {
	var unconfirmed func(Link) int
	if l.Accept("unacknowledged") {
		bytes := l.Number()
		unconfirmed = func(Link) int { return bytes }
	}
	var undecided []*Mark
	for _, m := range s.marks {
		isDecided, isLost := s.e.Confirm(s.now, m, unconfirmed, &s.fx)
		out += s.effects("")
		switch {
		case !isDecided:
			undecided = append(undecided, m)
		case isLost:
			out += m.Name + " is unconfirmed\n"
		default:
			out += m.Name + " has confirmed\n"
		}
	}
	s.marks = undecided
	return out
}
