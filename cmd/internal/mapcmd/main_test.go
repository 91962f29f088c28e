package mapcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New), clitest.IgnoreProbe())
}

// overlapIfQuick lets a slow simulation run while other tests wait. In a long run it stays serial, because
// a simulation checks for real sockets only if it runs alone.
func overlapIfQuick(t *testing.T) {
	if long.Pick(true, false) {
		t.Parallel()
	}
}
