package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen, meshcmd.NewWhisper, publish.NewCommand), clitest.IgnoreProbe())
}
