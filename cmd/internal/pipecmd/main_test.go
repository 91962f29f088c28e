package pipecmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/callcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/mapcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/peerscmd"
	"github.com/zyremesh/go-zyre/cmd/internal/publishcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, peerscmd.NewListen, callcmd.NewCall, callcmd.NewServe, publishcmd.NewPublish, mapcmd.New, rostercmd.New))
}
