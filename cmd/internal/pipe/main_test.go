package pipe

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/farm"
	"github.com/zyremesh/go-zyre/cmd/internal/mapcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publish"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	newCall := func() *cobra.Command { return farm.NewCall(nil) }
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen, newCall, farm.NewServe, publish.NewCommand, mapcmd.New, rostercmd.New))
}
