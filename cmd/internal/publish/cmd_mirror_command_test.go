//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// newInstallingLab returns a lab whose receiver has a command.
func newInstallingLab(t *testing.T, script string) *mirrorLab {
	l := newMirrorLab(t)
	l.receiver.Interrupt()
	l.receiver = installer(t, l.port, filepath.Dir(l.copy), "lab", script, "--archive")
	return l
}

func TestACommandRunsOnceForEachMirroredVersion(t *testing.T) {
	t.Parallel()
	for name, script := range map[string]string{"it keeps the file": "echo ran", "it removes the file": `rm "$ZYRE_FILE"; echo ran`} {
		t.Run(name, func(t *testing.T) {
			l := newInstallingLab(t, script)
			l.publish("--mirror", 0, "has 3 files, and its command succeeded")
			wantRuns(t, l.receiver, 3)
			l.publish("--mirror --to=lab", 0, "succeeded earlier")
			l.publish("--mirror --check", 0, "identical")
			wantRuns(t, l.receiver, 3)
			l.put(l.src, "a=next")
			l.publish("--mirror --expect=lab", 0, "sent once", "not run again for 2 files")
			wantRuns(t, l.receiver, 4)
			l.publish("--mirror --expect=lab --reinstall", 0, "its command succeeded\n")
			wantRuns(t, l.receiver, 7)
		})
	}
}

func TestAMirrorLeavesOutACommandThatIsNotSelected(t *testing.T) {
	l := newInstallingLab(t, "echo ran")
	l.publish("--mirror --expect=other --wait=3s", 1, "leaving out lab:", "confirmed by 0 of 1")
	wantRuns(t, l.receiver, 0)
	l.publish("--mirror --expect=lab", 0, "confirmed by 1 device")
	wantRuns(t, l.receiver, 3)
}

func TestAFailedCommandFailsAMirrorAndRunsAgainInTheNextRun(t *testing.T) {
	l := newInstallingLab(t, `echo ran; ! grep -q bad "$ZYRE_FILE"`)
	l.put(l.src, "a=bad")
	for i, flags := range []string{"", "--expect=lab", "--to=lab"} {
		l.publish("--mirror "+flags, 1, "tree/a: ")
		wantRuns(t, l.receiver, 3+i)
	}

	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--mirror", "--stay")...)
	p.Want("FAILED")
	l.put(l.src, "b=next")
	check.Eventually(t, "the command has run for b", func() bool { return strings.Count(p.Stdout.String(), "FAILED") == 2 })
	clitest.WantEnd(t, p, p.Interrupt(), 1, "confirmed by 0 of 1")
	wantRuns(t, l.receiver, 7)
}

func TestACommandGetsNoGrowingFile(t *testing.T) {
	l := newInstallingLab(t, "echo ran")
	p := clitest.Start(t, nil, clitest.OnLoopback(l.port, "publish", l.src, "--mirror", "--stay")...)
	p.Want("CONFIRMED")
	log := check.Must(os.Create(l.src + "/log"))
	defer log.Close()
	text := ""
	for tick := time.Tick(50 * time.Millisecond); !strings.Contains(p.Stderr.String(), "waiting to publish tree/log"); <-tick {
		check.Must(log.WriteString("x"))
		if text += "x"; len(text) > 1000 {
			t.Fatalf("no notice:\n%s%s", p.Stdout, p.Stderr)
		}
	}
	hosttest.AwaitFile(t, l.copy+"/log", text)
	check.Eventually(t, "it is confirmed", func() bool { return strings.Contains(p.Stdout.String(), "has 4 files") })
	wantRuns(t, l.receiver, 4)
}
