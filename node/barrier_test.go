package node

import (
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// checkBarrier plays "check-barrier [behind]", which polls the latest barrier.
func (s *script) checkBarrier(l *enginetest.Line) string {
	if s.isBarrierPassed(s.now, l.Accept("behind"), &s.fx) {
		return s.effects("") + "passed\n"
	}
	return s.effects("") + "waiting\n"
}
