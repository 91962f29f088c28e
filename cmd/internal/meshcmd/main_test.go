package meshcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/top"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, top.NewCommand, chat.NewCommand), clitest.IgnoreProbe())
}
