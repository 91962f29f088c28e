package pipe

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/calls"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/maps"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/members"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(New, mesh.NewListen, calls.NewCall, maps.New, members.New)); ran {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}
