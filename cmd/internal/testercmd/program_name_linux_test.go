//go:build long

package testercmd

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func TestAPrintedCommandUsesThePathOnlyIfItLeadsToThisProgram(t *testing.T) {
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	same := t.TempDir()
	if err := os.Symlink(self, filepath.Join(same, "zyre")); err != nil {
		t.Fatal(err)
	}
	other := t.TempDir()
	writeAppFile(t, filepath.Join(other, "zyre"), "exit 0", 0o755)
	afterSudo := []string{"zyre"} // as with sudo -u USER
	if os.Geteuid() == 0 {
		afterSudo = []string{"sudo", "zyre"}
	}
	for name, c := range map[string]struct {
		path, sudoCommand string
		want              []string
	}{
		"this program":      {same, "", []string{"zyre"}},
		"another version":   {other, "", []string{os.Args[0]}},
		"not installed":     {t.TempDir(), "", []string{os.Args[0]}},
		"started by sudo":   {same, self + " tester app ./app", afterSudo},
		"in a sudo session": {same, "/bin/sh", []string{"zyre"}},
	} {
		t.Setenv("PATH", c.path)
		t.Setenv("SUDO_COMMAND", c.sudoCommand)
		if got := programWords(); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
