//go:build long && unix

package releases

import (
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// TestFileModesBetweenReleases has a receiver that runs a, and a publisher that runs b. Only the owner has permissions,
// so the umask does not matter.
func TestFileModesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		check.NoError(m.T, os.MkdirAll(filepath.Join(m.dir, "app/empty"), 0o700))
		m.write("app/key", []byte("private"))
		m.write("app/run", []byte("program"))
		check.NoError(m.T, os.Chmod(filepath.Join(m.dir, "app/run"), 0o700))
		m.join(a, "receive", "inbox", "--preserve")
		m.keep(b, "publish", "app", "--stay")
		for name, want := range map[string]fs.FileMode{"key": 0o600, "run": 0o700, "empty": fs.ModeDir | 0o700} {
			zyretest.Wait(m, func() bool {
				info, err := os.Stat(filepath.Join(m.dir, "inbox/app", name))
				return err == nil && info.Mode()&(fs.ModeDir|fs.ModePerm) == want
			}, "%s does not arrive with the mode %v", name, want)
		}
	})
}

// TestConfirmedModesBetweenReleases has a receiver that runs a, and a publisher that runs b. The receiver already has
// the content, so only the query makes its confirmation cover the mode.
func TestConfirmedModesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.write("run", []byte("program"))
		m.join(a, "receive", "inbox", "--preserve", "--name=nas")
		for _, mode := range []fs.FileMode{0o600, 0o700, 0o600} {
			check.NoError(m.T, os.Chmod(filepath.Join(m.dir, "run"), mode))
			m.start(b, "publish", "run", "--expect=nas", wait).Finish(fields{"type": "CONFIRMED", "device": "nas"})
			check.Equal(m.T, "the mode", check.Must(os.Stat(filepath.Join(m.dir, "inbox/run"))).Mode(), mode)
		}
	})
}

// TestWholeTreesBetweenReleases has a receiver that runs a, and a publisher that runs b.
func TestWholeTreesBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		hosttest.Symlink(m.T, ".env", filepath.Join(m.dir, "app/link"))
		m.write("app/.env", []byte("hidden"))
		m.join(a, "receive", "inbox", "--archive", "--name=nas")
		for _, text := range []string{"first", "second"} {
			m.write("app/plain", []byte(text))
			m.start(b, "publish", "app", "--archive", "--expect=nas", wait).Finish(fields{"type": "CONFIRMED", "device": "nas"})
			check.Equal(m.T, "the inbox", hosttest.Tree(m.T, filepath.Join(m.dir, "inbox/app")), ".env=hidden link->.env plain="+text)
		}
	})
}

func TestAnInboxOfAReleaseGetsAWholeTreeAfterItsUpgrade(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		hosttest.Symlink(t, ".env", filepath.Join(m.dir, "app/link"))
		m.write("app/.env", []byte("hidden"))
		m.write("app/plain", []byte("plain"))
		m.join(current, "publish", "app", "--stay", "--archive")
		receiver := m.keep(old, "receive", "inbox", "--preserve")
		m.awaitText("inbox/app/plain", "plain")
		receiver.Kill()
		check.Equal(t, "the old inbox", hosttest.Tree(t, filepath.Join(m.dir, "inbox/app")), "plain=plain")
		m.join(current, "receive", "inbox", "--archive")
		m.awaitText("inbox/app/link", "hidden")
	})
}

// TestSendersBetweenReleases has a receiver that runs a, and two users that publish a private file with b.
func TestSendersBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		m.join(a, "receive", "inbox", "--name=nas")
		publish := func(user string, flags ...string) *hosttest.Process {
			m.env = []string{"HOME=" + filepath.Join(m.dir, user)}
			m.write("report", []byte(user))
			return m.start(b, append([]string{"publish", "report", "--expect=nas", wait}, flags...)...)
		}
		publish("ann").Finish()
		if err := publish("bob").Wait(); err == nil {
			m.Error("another sender has replaced the file")
		}
		m.expectFile("inbox/report", "ann")
		publish("bob", "--force").Finish()
		m.expectFile("inbox/report", "bob")
		check.Equal(m.T, "the mode", check.Must(os.Stat(filepath.Join(m.dir, "inbox/report"))).Mode(), 0o600)
	})
}
