package track

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewCommand))
}
