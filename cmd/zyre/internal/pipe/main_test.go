package pipe

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/calls"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/maps"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/members"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mesh"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, mesh.NewListen, calls.NewCall, maps.New, members.New))
}
