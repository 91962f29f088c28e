package doctor

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen), clitest.IgnoreProbe())
}
