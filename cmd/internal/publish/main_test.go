package publish

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/fleet"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, transfer.NewReceive, fleet.NewCommand, rostercmd.NewKeygen, rostercmd.NewKeyring), clitest.IgnoreProbe())
}
