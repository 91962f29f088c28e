package top

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(New, chat.New)); ran {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m)
}
