//go:build unix

package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// edit writes a file of the source without truncating it, and gives it the time of the simulation, by which a mirror
// judges its age.
func (s *publishScene) edit(name, text string) {
	file := check.Must(os.OpenFile(filepath.Join(s.source, name), os.O_WRONLY|os.O_CREATE, 0o600))
	check.Must(file.WriteString(text))
	check.NoError(s.t, file.Close())
	check.NoError(s.t, os.Chtimes(file.Name(), time.Time{}, time.Now()))
}

// replace is like edit, but atomic, so that no scan sees the real time, and takes the file for settled.
func (s *publishScene) replace(name, text string) {
	s.edit("../next", text)
	check.NoError(s.t, os.Rename(filepath.Join(s.source, "../next"), filepath.Join(s.source, name)))
}

// keepEditing writes a new version of a file five times a second, and returns the last one.
func (s *publishScene) keepEditing(name string, d time.Duration, write func(name, text string), next func(last string) string) string {
	old, _ := os.ReadFile(filepath.Join(s.source, name))
	text := string(old)
	for range d / (200 * time.Millisecond) {
		text = next(text)
		write(name, text)
		time.Sleep(200 * time.Millisecond)
	}
	return text
}

func TestAStandingMirrorFollowsAGrowingFile(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		nas := s.start("nas", "receive DIR --archive")
		p := s.start("p", "publish SRC --mirror --stay")
		appendLine := func(last string) string { return last + "a line\n" }
		written := s.keepEditing("log", time.Second, s.edit, appendLine)
		for range 3 {
			next := s.keepEditing("log", 15*time.Second, s.edit, appendLine)
			copied := nas.read("log")
			if !strings.HasPrefix(next, copied) || len(copied) < len(written) {
				t.Errorf("the copy has %d bytes, want a prefix with at least the %d of 15 s ago:\n%s", len(copied), len(written), p.output)
			}
			written = next
		}
		p.wantText(t, "transferred)", true)
		time.Sleep(5 * time.Second)
		check.Equal(t, "the final copy", nas.read("log"), written)
	})
}

func TestAStandingMirrorResumesAsSoonAsItsSourceReturns(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(2)
		nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --mirror --stay")
		time.Sleep(5 * time.Second)
		check.NoError(t, os.Rename(s.source, s.source+".away"))
		time.Sleep(3 * time.Second)
		p.wantText(t, "publishing is paused", true)
		check.NoError(t, os.Remove(s.source+".away/f1"))
		check.NoError(t, os.Rename(s.source+".away", s.source))
		time.Sleep(3 * time.Second)
		p.wantText(t, "has resumed", true)
		nas.wantTree(t, "f0=0")
	})
}

func TestAStandingMirrorWaitsForAFileThatIsRewritten(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("db", "settled")
		nas := s.start("nas", "receive DIR --archive")
		p := s.start("p", "publish SRC --mirror --stay")
		time.Sleep(5 * time.Second)
		rewrite := func(last string) string { return fmt.Sprint(len(last), last) }
		s.edit("other", "x")
		last := s.keepEditing("db", 20*time.Second, s.replace, rewrite)
		nas.wantTree(t, "db=settled other=x")
		check.Equal(t, "the notices", strings.Count(p.output.String(), "waiting to publish run/db"), 1)
		time.Sleep(5 * time.Second)
		check.Equal(t, "the copy", nas.read("db"), last)
	})
}

func TestAStandingMirrorReportsTheUsersChangesOnceAndLeavesThemAlone(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(4)
		nas := s.start("nas", "receive DIR --archive --overwrite")
		p := s.start("p", "publish SRC --mirror --stay")
		time.Sleep(time.Minute)
		hosttest.WriteFile(t, nas.path("f0"), "edit")
		check.NoError(t, os.Remove(nas.path("f1")))
		hosttest.Chmod(t, nas.path("f2"), 0o700)
		s.write("f3", "next")
		time.Sleep(15 * time.Minute)
		nas.wantTree(t, "f0=edit f2=2 f3=next")
		check.Equal(t, "the mode", hosttest.Mode(nas.path("f2")), "-rwx------")
		check.Equal(t, "the reports in "+p.output.String(), strings.Count(p.output.String(), "run/f0 and 1 more was changed in the copy"), 1)

		nas.Stop()
		nas.Start()
		time.Sleep(time.Minute)
		nas.wantTree(t, "f0=0 f1=1 f2=2 f3=next")
		check.Equal(t, "the mode after a restart", hosttest.Mode(nas.path("f2")), hosttest.Mode(filepath.Join(s.source, "f2")))
	})
}

func TestAHotfixStaysUntilItsSourceChangesOrTheMirrorRestarts(t *testing.T) {
	long.Only(t)
	for _, user := range []string{"gateway", "laptop"} {
		t.Run(user, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) {
				u := newUsers(s)
				s.writeMany(3)
				s.write("../fix/f0", "hotfix")
				s.write("../fix/f1", "hotfix")
				nas := s.start("nas", "receive DIR --archive --overwrite")
				p := u.run("gateway", "publish SRC --mirror --stay")
				time.Sleep(time.Minute)
				u.run(user, "publish SRC/../fix --as run --expect nas").wantExit(t, 0)
				s.write("f2", "next")
				s.lan.Reset(p.Host, nas.Host)
				time.Sleep(5 * time.Minute)
				nas.wantTree(t, "f0=hotfix f1=hotfix f2=next")
				p.wantText(t, "run/f0 and 1 more was changed in the copy", true)

				s.write("f0", "next")
				time.Sleep(10 * time.Second)
				nas.wantTree(t, "f0=next f1=hotfix f2=next")
				p.Stop()
				u.run("gateway", "publish SRC --mirror").wantExit(t, 0)
				nas.wantTree(t, "f0=next f1=1 f2=next")
			})
		})
	}
}

func TestAStandingMirrorReportsARefusedFileOnce(t *testing.T) {
	long.Only(t)
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("small", "x")
		s.write("large", "more than ten bytes")
		nas := s.start("nas", "receive DIR --archive --max-file 10")
		p := s.start("p", "publish SRC --mirror --stay")
		time.Sleep(15 * time.Minute)
		for _, h := range []*sceneHost{p, nas} {
			check.Equal(t, "the failures in "+h.output.String(), strings.Count(h.output.String(), "FAILED"), 1)
		}
		nas.wantTree(t, "small=x")
	})
}

func TestAStoppedMirrorConfirmsOnlyTheDevicesThatHaveItsLastChange(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "1")
		s.start("awake", "receive DIR --archive")
		asleep := s.start("asleep", "receive DIR --archive")
		p := s.start("p", "publish SRC --mirror --stay --expect awake,asleep")
		time.Sleep(5 * time.Second)
		asleep.Stop()
		s.write("f", "22")
		time.Sleep(5 * time.Second)
		p.Stop()
		p.wantExit(t, 1, "confirmed by 1 of 2 devices\n  missing  asleep")
		check.Equal(t, "the confirmations", strings.Count(p.output.String(), "CONFIRMED awake"), 2)
	})
}

func TestAMirrorRecoversFromARestoredLedger(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR --archive")
		mirror := func(user, text string, code int) {
			t.Helper()
			s.write("f", text)
			u.run(user, "publish SRC --mirror").wantExit(t, code)
		}
		mirror("ann", "1", 0)
		check.NoError(t, os.CopyFS(filepath.Join(u.homes, "restored"), os.DirFS(filepath.Join(u.homes, "ann"))))
		for _, text := range []string{"2", "3", "4"} {
			mirror("ann", text, 0)
		}
		mirror("restored", "5", 1)
		mirror("restored", "5", 0)
		nas.wantTree(t, "f=5")
	})
}
