package letterscmd

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

func TestMain(m *testing.M) {
	clitest.Main(m, clitest.Root(NewPost, NewInbox, NewLetters), clitest.IgnoreProbe(), goleak.IgnoreTopFunction("database/sql.(*DB).connectionOpener"))
}
