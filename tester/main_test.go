package tester

import (
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// drawSmall is like draw, but only a long run gets a world of the usual size, duration and load.
func drawSmall(t *testing.T, seed uint64, o Options) *Scenario {
	t.Helper()
	o.Nodes = long.Pick(5, o.Nodes)
	o.Span = long.Pick(6*time.Second, o.Span)
	sc := draw(t, seed, o)
	sc.Talk.Burst = long.Pick(1, sc.Talk.Burst)
	return sc
}
