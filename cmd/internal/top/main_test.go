package top

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand, chat.NewCommand))
}
