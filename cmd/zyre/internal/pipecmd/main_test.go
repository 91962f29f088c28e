package pipecmd

import (
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/callcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/mapcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/peerscmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/publishcmd"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/rostercmd"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(New, peerscmd.NewListen, callcmd.NewCall, callcmd.NewServe, publishcmd.NewPublish, mapcmd.New, rostercmd.New))
}
