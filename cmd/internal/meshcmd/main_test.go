package meshcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/top"
)

func TestMain(m *testing.M) {
	root := clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, NewPub, NewSub, NewGossip, top.NewCommand, chat.NewCommand)
	clitest.Main(m, root, clitest.IgnoreProbe())
}
