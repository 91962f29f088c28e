package pause

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestRecord(t *testing.T) {
	for _, want := range []Pause{{From: 5, To: 9}, {From: 5, To: 5, Started: true}} {
		r := want.Record()
		if got, ok := Of(&r); !ok || got != want {
			t.Errorf("got %+v, %v, want %+v", got, ok, want)
		}
		r.Node = zre.ID{1}
		if got, ok := Of(&r); ok {
			t.Errorf("the status of a node counts as %+v", got)
		}
	}
}
