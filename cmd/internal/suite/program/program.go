// Package program gives the suites that have a row for every command the zyre program and its command tree.
package program

import (
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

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
