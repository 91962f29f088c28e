package meshcmd

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// slowOutput takes a second for each write.
type slowOutput struct {
	strings.Builder
	writes, largest int
}

func (o *slowOutput) Write(b []byte) (int, error) {
	time.Sleep(time.Second)
	o.writes++
	o.largest = max(o.largest, len(b))
	return o.Builder.Write(b)
}

func TestSpoolBatchesLinesUpToItsLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got slowOutput
		var want strings.Builder
		s := newSpool(console.NewPrinter(&got, false))
		for i := range 10 * spoolSize / 64 {
			line := fmt.Appendf(nil, "%063d\n", i)
			want.Write(line)
			s.add(line)
		}
		s.wait()
		if got.String() != want.String() || got.writes > 11 || got.largest > spoolSize {
			t.Errorf("printed %d of %d bytes, in %d writes of up to %d", got.Len(), want.Len(), got.writes, got.largest)
		}
	})
}

func TestSubEndsOnlyWhenItsLinesAreWritten(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		node := meshtest.AddHost(lan, "ann").Mesh.Node()
		sub, err := node.Subscribe("t")
		check.NoError(t, err)
		check.NoError(t, node.Publish(t.Context(), "t", []byte("last")))
		var got slowOutput
		check.NoError(t, (&subscriber{count: 1}).follow(node, sub, console.NewPrinter(&got, false)))
		if !strings.HasSuffix(got.String(), " t \"last\"\n") {
			t.Errorf("printed %q", got.String())
		}
	})
}
