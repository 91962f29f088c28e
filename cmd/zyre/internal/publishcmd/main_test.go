package publishcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/keycmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewPublish, NewReceive, NewTrack, NewFilemq, keycmd.NewKeygen, keycmd.NewKeyring), clitest.IgnoreProbe())
}
