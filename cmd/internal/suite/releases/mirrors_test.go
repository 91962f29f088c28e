//go:build long && unix

package releases

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func (m *mesh) expectTree(dir, want string) {
	m.Helper()
	check.Equal(m.T, dir, hosttest.Tree(m.T, filepath.Join(m.dir, dir)), want)
}

// startInbox starts a receiver, which takes the place of an earlier one.
func (m *mesh) startInbox(program string, flags ...string) *hosttest.Process {
	m.Helper()
	m.flags = nil
	return m.join(program, append([]string{"receive", "inbox", "--archive", "--name=nas"}, flags...)...)
}

func (m *mesh) mirror(program, dir string, flags ...string) *hosttest.Process {
	m.Helper()
	return m.start(program, append([]string{"publish", dir, "--mirror", "--expect=nas", wait}, flags...)...)
}

// TestMirrorsBetweenReleases has a receiver that runs a, and a publisher that runs b.
func TestMirrorsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		source := filepath.Join(m.dir, "app")
		hosttest.WriteFiles(m.T, source, ".env", "deleted", "old/renamed")
		hosttest.Symlink(m.T, ".env", filepath.Join(source, "link"))
		m.startInbox(a)
		m.mirror(b, "app").Finish(fields{"type": "CONFIRMED", "device": "nas"})
		m.expectTree("inbox/app", hosttest.Tree(m.T, source))
		m.mirror(b, "app", "--check").Finish()

		check.NoError(m.T, os.Remove(filepath.Join(source, "deleted")))
		check.NoError(m.T, os.Rename(filepath.Join(source, "old"), filepath.Join(source, "new")))
		if err := m.mirror(b, "app", "--check").Wait(); err == nil {
			m.Error("--check finds no difference")
		}
		m.mirror(b, "app").Finish(fields{"type": "DONE", "sent": 0, "deleted_files": 1})
		m.expectTree("inbox/app", hosttest.Tree(m.T, source))
	})
}

// TestStandingMirrorsBetweenReleases has a receiver that runs a, and a publisher that runs b.
func TestStandingMirrorsBetweenReleases(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		hosttest.WriteFiles(m.T, filepath.Join(m.dir, "app"), "deleted", "kept")
		receiver := m.startInbox(a)
		m.mirror(b, "app", "--stay").Expect(fields{"type": "CONFIRMED", "device": "nas"})
		m.write("app/added", []byte("new"))
		m.awaitText("inbox/app/added", "new")
		check.NoError(m.T, os.Remove(filepath.Join(m.dir, "app/deleted")))
		receiver.Expect(fields{"type": "RETRACTED"})
		m.expectTree("inbox/app", "added=new kept=kept")
	})
}

// TestAMirrorContinuesInAnotherRelease has both ends run a, and then b.
func TestAMirrorContinuesInAnotherRelease(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		source := filepath.Join(m.dir, "app")
		hosttest.WriteFiles(m.T, source, "kept", "edited", "old/deleted")
		receiver := m.startInbox(a)
		m.mirror(a, "app").Finish()
		receiver.Kill()

		m.write("inbox/app/edited", []byte("mine"))
		check.NoError(m.T, os.Remove(filepath.Join(source, "edited")))
		check.NoError(m.T, os.Remove(filepath.Join(source, "old/deleted")))
		m.startInbox(b)
		m.mirror(b, "app").Finish(fields{"type": "DONE", "sent": 0, "deleted_files": 1})
		m.expectTree("inbox/app", "edited=mine kept=kept")
		check.Equal(m.T, "a copy was moved aside", exists(filepath.Join(m.dir, "inbox/.filemq/aside")), false)
	})
}

// TestAnAdoptionOutlastsItsRelease has both ends run a, and then b.
func TestAnAdoptionOutlastsItsRelease(t *testing.T) {
	bothWays(t, func(m *mesh, a, b string) {
		hosttest.WriteFiles(m.T, filepath.Join(m.dir, "app"), "deleted", "kept")
		hosttest.WriteFiles(m.T, filepath.Join(m.dir, "inbox/app"), "deleted", "kept", "own")
		receiver := m.startInbox(a, "--adopt=app")
		m.mirror(a, "app").Finish(fields{"type": "DONE", "sent": 0})
		receiver.Kill()

		check.NoError(m.T, os.Remove(filepath.Join(m.dir, "app/deleted")))
		m.startInbox(b, "--adopt=app")
		m.mirror(b, "app").Finish(fields{"type": "DONE", "sent": 0})
		m.expectTree("inbox/app", "kept=kept own=own")
	})
}

func TestAnInboxKnowsTheSourceOfItsMirrorAfterItsUpgrade(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		for _, name := range []string{"first", "second"} {
			hosttest.WriteFile(t, filepath.Join(m.dir, name, "app", name), "text")
		}
		receiver := m.startInbox(old)
		m.mirror(old, "first/app").Finish()
		receiver.Kill()

		m.startInbox(current)
		if err := m.mirror(current, "second/app").Wait(); err == nil {
			t.Error("the mirror of another directory has succeeded")
		}
		m.expectTree("inbox/app", "first=text")
		m.mirror(current, "second/app", "--force").Finish()
		m.expectTree("inbox/app", "second=text")
	})
}

// TestTrackContinuesAfterItsUpgrade deletes a file that only the release has seen.
func TestTrackContinuesAfterItsUpgrade(t *testing.T) {
	for flag, want := range map[string]string{"--archive": "kept=kept", "--mirror": "kept=kept", "--read-only": "deleted=deleted kept=kept"} {
		t.Run(flag, func(t *testing.T) {
			withRelease(t, func(m *mesh, old string) {
				hosttest.WriteFiles(t, filepath.Join(m.dir, "src"), "deleted", "kept")
				check.NoError(t, m.command(old, "track", "src", "dst", "--once", flag).Run())
				check.NoError(t, os.Remove(filepath.Join(m.dir, "src/deleted")))
				printed := string(check.Must(m.command(current, "track", "src", "dst", "--once", flag).CombinedOutput()))
				check.Equal(t, "a delivery in "+printed, strings.Contains(printed, "DELIVERED"), false)
				m.expectTree("dst", want)
				check.Equal(t, "a copy was moved aside", exists(filepath.Join(m.dir, "dst/.filemq/aside")), false)
			})
		})
	}
}
