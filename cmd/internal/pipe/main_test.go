package pipe

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/farm"
	"github.com/zyremesh/go-zyre/cmd/internal/mapcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen, farm.NewCall, farm.NewServe, publish.NewCommand, mapcmd.New, rostercmd.New))
}
