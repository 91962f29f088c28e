// Package program gives the suites that have a row for every command the zyre program and its command tree.
package program

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/spf13/cobra"

	"github.com/zyremesh/go-zyre/cmd/internal/bench"
	"github.com/zyremesh/go-zyre/cmd/internal/bridgecmd"
	"github.com/zyremesh/go-zyre/cmd/internal/chat"
	"github.com/zyremesh/go-zyre/cmd/internal/logcmd"
	"github.com/zyremesh/go-zyre/cmd/internal/menu"
	"github.com/zyremesh/go-zyre/cmd/internal/mqtt"
	"github.com/zyremesh/go-zyre/cmd/internal/testercmd"
	"github.com/zyremesh/go-zyre/cmd/internal/top"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

var built = flag.String("zyre", "", "test this program instead of building one")

// Install puts zyre into dir. It builds the program, unless the flag -zyre names one.
func Install(t *testing.T, dir string) {
	t.Helper()
	program := filepath.Join(dir, "zyre")
	install := exec.Command("cp", *built, program)
	if *built == "" {
		install = exec.Command("go", "build", "-ldflags=-s", "-buildvcs=false", "-o", program, "github.com/zyremesh/go-zyre/cmd/zyre")
	}
	if _, err := exec.LookPath(install.Path); err != nil {
		t.Skip("needs the go command, or the flag -zyre")
	}
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("%v: %v\n%s", install, err, out)
	}
	check.NoError(t, os.Chmod(program, 0o755))
}

// Dir returns a new directory that contains zyre.
func Dir(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	Install(t, dir)
	return dir
}

// Tree returns the commands of zyre. The menu adds a placeholder for each one that is not passed to
// it, such as demo, which is defined in the main package.
func Tree() *cobra.Command {
	root := menu.New("zyre", menu.Large{
		Chat: chat.NewCommand(), Top: top.NewCommand(), Log: logcmd.New(), Bridge: bridgecmd.New(),
		MQTT: mqtt.NewCommand(), Bench: bench.NewCommand(), Tester: testercmd.New(),
	})
	root.InitDefaultHelpCmd()
	root.InitDefaultCompletionCmd()
	return root
}

// Missing returns the paths of cmd and all commands below it, including hidden ones, that have no row.
func Missing(cmd *cobra.Command, hasRow map[*cobra.Command]bool) (paths []string) {
	if !hasRow[cmd] {
		paths = append(paths, cmd.CommandPath())
	}
	for _, sub := range cmd.Commands() {
		paths = append(paths, Missing(sub, hasRow)...)
	}
	return paths
}
