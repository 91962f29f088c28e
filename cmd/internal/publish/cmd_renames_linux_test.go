//go:build long

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func awaitTree(t *testing.T, dir, want string) {
	t.Helper()
	check.Eventually(t, dir+" has "+want, func() bool { return listOf(readTree(dir)) == want })
}

func TestARenameWithdrawsAFileFromACommand(t *testing.T) {
	t.Parallel()
	for name, flags := range map[string]string{"plain": "", "batches": "--expect=lamp,nas --batch=1"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			port, source, lamp, nas := clitest.Port(t), filepath.Join(t.TempDir(), "fw"), t.TempDir(), t.TempDir()
			hosttest.WriteFile(t, source+"/image", "1")
			hosttest.WriteFile(t, source+"/notes", "first")
			device := installer(t, port, lamp, "lamp", "echo ran")
			clitest.StartReceiver(t, port, nas, "nas")
			p := clitest.Start(t, nil, clitest.OnLoopback(port, append([]string{"publish", source, "--stay"}, strings.Fields(flags)...)...)...)
			awaitTree(t, lamp+"/fw", "image=1 notes=first")
			awaitTree(t, nas+"/fw", "image=1 notes=first")
			check.NoError(t, os.Rename(source+"/image", source+"/broken"))
			awaitTree(t, lamp+"/fw", "notes=first")
			awaitTree(t, nas+"/fw", "broken=1 notes=first")
			hosttest.WriteFile(t, source+"/notes", "second")
			awaitTree(t, lamp+"/fw", "notes=second")
			awaitTree(t, nas+"/fw", "broken=1 notes=second")
			check.Eventually(t, "the command has run for the edit", func() bool { return strings.Count(device.Stdout.String(), "ran\n") >= 3 })
			_, inventory, _ := clitest.Execute(t, "", clitest.OnLoopback(port, "inventory")...)
			check.Equal(t, "the rows for the new name in\n"+inventory, strings.Count(inventory, "fw/broken"), 1)
			check.Equal(t, "an unfinished update in\n"+inventory, strings.Contains(inventory, "unknown"), false)
			clitest.WantEnd(t, p, p.Interrupt(), 0)
			wantRuns(t, device, 3)
		})
	}
}

// Only the system's notifications tell these two changes apart.
func TestADeletionNextToANewFileIsFollowed(t *testing.T) {
	t.Parallel()
	port, source, nas := clitest.Port(t), filepath.Join(t.TempDir(), "docs"), t.TempDir()
	hosttest.WriteFile(t, source+"/sub/deleted", "1")
	hosttest.WriteFile(t, source+"/renamed", "2")
	clitest.StartReceiver(t, port, nas, "nas")
	p := clitest.Start(t, nil, clitest.OnLoopback(port, "publish", source, "--stay")...)
	awaitTree(t, nas+"/docs", "renamed=2 sub/deleted=1")
	hosttest.WriteFile(t, source+"/.saving", "3")
	check.NoError(t, os.Remove(source+"/sub/deleted"))
	check.NoError(t, os.Rename(source+"/renamed", source+"/saved"))
	check.NoError(t, os.Rename(source+"/.saving", source+"/saved"))
	if !p.Stderr.Await("renamed may have been renamed") {
		t.Errorf("standard error has:\n%s", p.Stderr)
	}
	awaitTree(t, nas+"/docs", "renamed=2")
}
