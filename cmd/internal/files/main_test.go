package files

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	root := clitest.Root(NewPublish, NewReceive, NewInventory, NewTrack, NewFileMQ, rostercmd.NewKeygen, rostercmd.NewKeyring)
	clitest.Main(m, root, clitest.IgnoreProbe())
}
