package filemqcmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, rostercmd.NewKeygen, rostercmd.NewKeyring))
}
