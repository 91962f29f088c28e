package farm

import (
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestMain(m *testing.M) {
	newCall := func() *cobra.Command { return NewCall(nil) }
	clitest.Main(m, clitest.Root(NewServe, newCall, NewServices), clitest.IgnoreProbe())
}
