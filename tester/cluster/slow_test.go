package cluster

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/tester/internal/workload"
	"github.com/zyremesh/go-zyre/tester/netlab"
)

// TestLinksAreSlow checks only lower bounds, which hold on any machine.
func TestLinksAreSlow(t *testing.T) {
	long.Only(t)
	cfg := three(t)
	tun, err := os.Open("/dev/net/tun")
	if err != nil {
		t.Skip(err)
	}
	tun.Close()
	const size = 60_000
	for _, sc := range []slowScenario{{name: "cable", cable: mbit}, {name: "radio", radio: netlab.Radio{Rate: mbit}}} {
		sc.duration = time.Minute
		sc.steps = func(ctx context.Context, m *slowMesh) {
			took := m.do(ctx, m.client, workload.Stream, size).Took
			m.expect(took > 400*time.Millisecond, "%d bytes took only %v", size, took)
			m.expect(sc.cable > 0 || m.lab.Airborne() > size, "%d bytes were on the air", m.lab.Airborne())
		}
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			if out, err := Play(t.Context(), sc.scenario(), cfg); err != nil || !out.OK() {
				t.Errorf("%v, %v", err, out.Failed)
			}
		})
	}
}
