package mesh

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/top"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(NewListen, NewWhisper, NewShout, NewPing, NewPeers, top.New, chat.New)); ran {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m, clitest.IgnoreProbe())
}
