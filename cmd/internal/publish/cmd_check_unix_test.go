//go:build long && unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

func TestCheckReportsModesAndSkippedFiles(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	l.publish("--mirror", 0)
	l.publish("--mirror --check --json", 0, `"name":"lab","ok":true,"differences":0`)
	hosttest.Chmod(t, l.copy+"/a", 0o755)
	l.publish("--mirror --check --json", 1, `"file":"tree/a","kind":"other-mode"`, `"ok":false,"differences":1`)
	l.publish("--mirror", 0)

	check.NoError(t, os.Symlink("/outside", l.src+"/link"))
	l.publish("--mirror --check", 1, "link")
	l.publish("--mirror", 0)
	l.publish("--mirror --check", 0)
	hosttest.WriteFiles(t, l.src, "line\nbreak")
	l.publish("--mirror --check", 1, "unsupported file name")
}

func TestCheckObeysTheRosterAndTheRole(t *testing.T) {
	if hosttest.RanInChild(t) {
		return
	}
	r := meshtest.NewRoster(t, "s1 publish tree\ns1 publish tree/a*", "lab copies", "s1", "other")
	port, src, in := clitest.Port(t), t.TempDir()+"/tree", t.TempDir()
	hosttest.WriteFiles(t, src, "a", "denied")
	hosttest.WriteFiles(t, in+"/tree", "a", "denied", "private")
	clitest.StartReceiver(t, port, in, "lab", "--archive", "--roster", r.Dir("lab"))
	clitest.StartReceiver(t, port, t.TempDir(), "other", "--archive", "--roster", r.Dir("other"))
	args := clitest.OnLoopback(port, "publish", src, "--mirror", "--check", "--role", "copies", "--roster", r.Dir("s1"))
	code, stdout, stderr := clitest.Execute(t, "", args...)
	check.Equal(t, "the exit code", code, 1)
	check.Equal(t, "the receivers in "+stdout, strings.Count(stdout, "\n") == 1 && strings.HasSuffix(stdout, ": identical\n"), true)
	check.Equal(t, "the denial in "+stderr, strings.Contains(stderr, filepath.Join(src, "denied")+": s1 may not publish"), true)
}

func TestCheckForeseesAnAdoption(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	check.NoError(t, os.CopyFS(l.copy, os.DirFS(l.src)))
	for _, name := range []string{".", "d", "a", "b", "d/c"} {
		hosttest.Chmod(t, filepath.Join(l.copy, name), check.Must(os.Stat(filepath.Join(l.src, name))).Mode())
	}
	hosttest.Chmod(t, l.src+"/a", 0o600)
	hosttest.Chmod(t, l.copy+"/a", 0o644)
	l.publish("--mirror --check", 0, unownedWarning)
	l.restart("--adopt tree")
	l.publish("--mirror --check", 1, "a run would first hand tree over", "1 difference\n  other mode     tree/a\n")
	l.publish("--mirror", 0, "ADOPTED   3 files")
	l.publish("--mirror --check", 0)

	hosttest.WriteFile(t, l.copy+"/b", "edited")
	l.publish("--mirror --check", 1, "a run cannot store tree/b")
}

func TestCheckComparesASourceThatIsAlsoTheReceiversTree(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	hosttest.WriteFiles(t, l.src, ".git/HEAD")
	clitest.StartReceiver(t, l.port, filepath.Dir(l.src), "home", "--archive", "--allow=any")
	l.publish("--mirror --check --to=home --allow=any", 0, "is the source itself", "identical")
}

func TestExcludedFilesCountTowardAnAdoption(t *testing.T) {
	l := newMirrorLab(t, "--archive")
	hosttest.WriteFiles(t, l.src, "modules/1", "modules/2", "modules/3", "modules/é/4")
	check.NoError(t, os.CopyFS(l.copy, os.DirFS(l.src)))
	l.restart("--adopt tree")
	l.publish("--mirror --exclude=modules", 0, "ADOPTED   3 files")
}
