package keycmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/gossipcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/peerscmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewKeygen, NewKeyring, gossipcmd.New, peerscmd.NewListen, peerscmd.NewPeers), clitest.IgnoreProbe())
}
