package post

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(NewPost, NewInbox, NewLetters)); ran {
		os.Exit(code)
	}
	goleak.VerifyTestMain(m, clitest.IgnoreProbe(), goleak.IgnoreTopFunction("database/sql.(*DB).connectionOpener"))
}
