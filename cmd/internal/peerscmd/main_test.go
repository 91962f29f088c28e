package peerscmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chatcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/topcmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, topcmd.New, chatcmd.New), clitest.IgnoreProbe())
}
