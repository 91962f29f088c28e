package publishcmd

import (
	"log"
	"os"
	"testing"

	"go.uber.org/goleak"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/cmd/internal/filemqcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/keycmd"
	"github.com/zyremesh/go-zyre/cmd/internal/trackcmd"
)

func TestMain(m *testing.M) {
	if _, isChild := os.LookupEnv("PUBLISHCMD_TEST_CONFIG"); isChild {
		run(m)
	}
	// Every publish updates a counter in the configuration directory, which must not be the user's.
	dir, err := os.MkdirTemp("", "zyre-config")
	if err != nil {
		log.Fatal(err)
	}
	for _, name := range []string{"PUBLISHCMD_TEST_CONFIG", "XDG_CONFIG_HOME", "AppData"} {
		os.Setenv(name, dir)
	}
	run(m, goleak.Cleanup(func(code int) {
		os.RemoveAll(dir)
		os.Exit(code)
	}))
}

// run runs the tests, or the program in a child process, and exits.
func run(m *testing.M, options ...goleak.Option) {
	clitest.Main(m, clitest.Root(NewPublish, NewReceive, NewInventory, trackcmd.New, filemqcmd.New, keycmd.NewKeygen, keycmd.NewKeyring),
		append(options, clitest.IgnoreProbe())...)
}
