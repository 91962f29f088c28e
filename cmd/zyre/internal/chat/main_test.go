package chat

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/files"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, mesh.NewListen, mesh.NewWhisper, files.NewPublish), clitest.IgnoreProbe())
}
