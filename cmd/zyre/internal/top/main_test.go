package top

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(New, mesh.NewListen)); ran {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}
