package chatcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/peerscmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/publishcmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, peerscmd.NewListen, peerscmd.NewWhisper, publishcmd.NewPublish), clitest.IgnoreProbe())
}
