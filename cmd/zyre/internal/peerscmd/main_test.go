package peerscmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chatcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/topcmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, topcmd.New, chatcmd.New), clitest.IgnoreProbe())
}
