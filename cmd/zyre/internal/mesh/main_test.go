package mesh

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/top"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, top.New, chat.New), clitest.IgnoreProbe())
}
