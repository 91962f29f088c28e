package logpause

import (
	"testing"

	"github.com/zyremesh/go-zyre/zre"
)

func TestRecord(t *testing.T) {
	for _, want := range []Pause{{From: 5, To: 9}, {From: 5, To: 5, Started: true}} {
		if got, ok := Parse(zre.ID{}, want.To, want.Text(), want.Attrs()); !ok || got != want {
			t.Errorf("got %+v, %v, want %+v", got, ok, want)
		}
		if got, ok := Parse(zre.ID{1}, want.To, want.Text(), want.Attrs()); ok {
			t.Errorf("the status of a node counts as %+v", got)
		}
	}
}
