package files

import (
	"log"
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/rostercmd"
)

func TestMain(m *testing.M) {
	if _, isChild := os.LookupEnv("PUBLISHCMD_TEST_CONFIG"); isChild {
		runTests(m)
	}
	// Every publish updates a counter in the configuration directory, which must not be the user's.
	dir, err := os.MkdirTemp("", "zyre-config")
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"PUBLISHCMD_TEST_CONFIG", "XDG_CONFIG_HOME", "AppData"} {
		os.Setenv(name, dir)
	}
	runTests(m, goleak.Cleanup(func(code int) {
		os.RemoveAll(dir)
		os.Exit(code)
	}))
}

// runTests runs the tests, or the program in a child process, and exits.
func runTests(m *testing.M, options ...goleak.Option) {
	clitest.Main(m, clitest.Root(NewPublish, NewReceive, NewInventory, NewTrack, NewFileMQ, rostercmd.NewKeygen, rostercmd.NewKeyring),
		append(options, clitest.IgnoreProbe())...)
}
