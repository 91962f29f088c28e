package node

import (
	"fmt"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/enginetest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestLeafDeparturesAreBatchedUntilTheCountHalves(t *testing.T) {
	s := &script{cfg: Config{ID: zre.ID{0xFF}, Port: 40000, Beacon: true, Seed: 1}}
	do := func(format string, args ...any) string { return s.do(enginetest.Read(t, fmt.Sprintf(format, args...))) }
	do("config evasive 25s")
	do("start")
	connected := 40
	for i := 1; i <= connected; i++ {
		do("10ms meet-paths %02X000000 in%d endpoint tcp://10.0.1.%d:5000 groups [] status 0 name leaf "+
			"X-ZYRE-LEAF=1 X-ZYRE-SESSION=e1,1,0,0 X-ZYRE-ACKS=1", i, 2*i, i)
	}
	do("run 2s")
	for _, step := range []struct{ remaining, reports int }{{25, 0}, {15, 15}} {
		var effects strings.Builder
		for ; connected > step.remaining; connected-- {
			effects.WriteString(do("%s read in%d | GOODBYE seq 2", s.now, 2*connected))
		}
		effects.WriteString(do("run %s", s.now.Add(2*s.e.cfg.Interval)))
		if got := strings.Count(effects.String(), fmt.Sprintln(verbLeaves, connected)); got != step.reports {
			t.Errorf("with %d leaves left: got %d reports, want %d:\n%s", connected, got, step.reports, &effects)
		}
	}
}
