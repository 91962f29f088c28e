package keys

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/hub"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewKeygen, NewKeyring, hub.New, mesh.NewListen, mesh.NewPeers), clitest.IgnoreProbe())
}
