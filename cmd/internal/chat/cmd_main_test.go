package chat

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/files"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
)

func TestMain(m *testing.M) {
	os.Unsetenv("DBUS_SESSION_BUS_ADDRESS") // keeps notifications off the developer's desktop
	clitest.Main(m, clitest.Root(NewCommand, meshcmd.NewListen, meshcmd.NewWhisper, files.NewPublish), clitest.IgnoreProbe())
}
