package engine

import (
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/mono"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
)

// Unlike that of the scripts, the real driver pulls calls in any order.
func TestANewCallDoesNotOvertakeAHeldOne(t *testing.T) {
	e := New(Config{})
	e.Discovered(0, "work")
	e.Joined(enginetest.ID("BOB"), "work")
	newCall := func() *Call { return check.Must(e.Call(Request{Name: "work"})) }
	pull := func(now mono.Time, c *Call, want bool) {
		t.Helper()
		if _, sent := e.Pull(now, c); sent != want {
			t.Errorf("call %d: sent is %v, want %v", c.number, sent, want)
		}
	}
	pull(0, newCall(), true)
	held := newCall()
	pull(0, held, false)
	end := mono.Time(slowStartTime)
	late := newCall()
	pull(end, late, false)
	pull(end, held, true)
	pull(end, late, true)
}
