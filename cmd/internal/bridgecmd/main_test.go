package bridgecmd

import (
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/meshcmd"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

func TestMain(m *testing.M) {
	if code, ran := clitest.Program(clitest.Root(New, meshcmd.NewListen, meshcmd.NewShout)); ran {
		os.Exit(code)
	}
	for _, variable := range []string{"NATS_URL", "NATS_CREDS", "NATS_NKEY", "NATS_CA", "NATS_CERT", "NATS_KEY"} {
		_ = os.Unsetenv(variable) // fails only for invalid names
	}
	long.Overlap()
	goleak.VerifyTestMain(m, clitest.IgnoreProbe())
}
