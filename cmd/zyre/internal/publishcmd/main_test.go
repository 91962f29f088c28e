package publishcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/filemqcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/keycmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/trackcmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewPublish, NewReceive, trackcmd.New, filemqcmd.New, keycmd.NewKeygen, keycmd.NewKeyring), clitest.IgnoreProbe())
}
