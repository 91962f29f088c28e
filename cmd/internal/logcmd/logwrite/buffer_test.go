package logwrite

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestALineThatComesDuringAPollCausesAnother(t *testing.T) {
	for name, c := range map[string]struct {
		delivered, seen uint64
		needsPoll       bool
	}{
		"the poll has missed the second line": {delivered: 1, seen: 1, needsPoll: true},
		"it awaits the second line":           {delivered: 1, seen: 2},
		"both are delivered":                  {delivered: 2, seen: 2},
	} {
		b := newBuffer()
		b.add(1, 10)
		<-b.needsPoll
		b.add(2, 10)
		b.release(c.delivered, c.delivered, c.seen)
		check.Equal(t, "another poll if "+name, len(b.needsPoll) > 0, c.needsPoll)
	}
}
