package files

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/keys"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewPublish, NewReceive, NewTrack, NewFilemq, keys.NewKeygen, keys.NewKeyring), clitest.IgnoreProbe())
}
