package gossipcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/peerscmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, peerscmd.NewListen), clitest.IgnoreProbe())
}
