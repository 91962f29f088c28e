package apptest

import (
	"os"
	"os/exec"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAChangeThatKeepsTheSizeSurvivesTheCopyFromADisk(t *testing.T) {
	for name, change := range map[string]string{
		"edited from outside":         "printf new >host/file",
		"replaced with the same time": "printf new >other; touch -r host/file other; mv other host/file",
		"edited by the program":       "printf new >disk/file",
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			check.NoError(t, runTool(exec.Command(shellPath, "-ec", "mkdir host; printf old >host/file; touch -t 200001010000 host/file")))
			hidden, err := openHidden("host")
			check.NoError(t, err)
			defer hidden.root.Close()
			check.NoError(t, runTool(exec.Command(shellPath, "-ec", "cp -a host disk; "+change)))

			_, err = hidden.merge(t.Context(), "disk")
			check.NoError(t, err)
			wantEntries(t, "host", "file")
			if got, err := os.ReadFile("host/file"); string(got) != "new" {
				t.Errorf("the file contains %q, want the new version: %v", got, err)
			}
		})
	}
}
