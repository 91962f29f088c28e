package topcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chatcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, chatcmd.New))
}
