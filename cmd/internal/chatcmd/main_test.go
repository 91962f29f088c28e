package chatcmd

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/peerscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publishcmd"
)

func TestMain(m *testing.M) {
	os.Unsetenv("DBUS_SESSION_BUS_ADDRESS") // keeps notifications off the developer's desktop
	clitest.Main(m, clitest.Root(New, peerscmd.NewListen, peerscmd.NewWhisper, publishcmd.NewPublish), clitest.IgnoreProbe())
}
