//go:build unix

package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// An adoptionScene has a source and an inbox, which both have the files a, b and d/c in "run".
type adoptionScene struct {
	*users
	inbox string
	nas   *sceneHost
	mesh  string // flags of all commands
}

func playAdoption(t *testing.T, play func(*testing.T, *adoptionScene)) {
	playPublish(t, 1, func(t *testing.T, scene *publishScene) {
		s := &adoptionScene{users: newUsers(scene), inbox: t.TempDir()}
		hosttest.WriteFiles(t, s.source, "a", "b", "d/c")
		hosttest.WriteFiles(t, s.copy(""), "a", "b", "d/c")
		play(t, s)
	})
}

func (s *adoptionScene) copy(name string) string { return filepath.Join(s.inbox, "run", name) }

func (s *adoptionScene) restart(flags string) {
	if s.nas != nil {
		s.nas.Stop()
	}
	s.nas = s.run("nas", "receive "+s.inbox+" --archive "+flags+s.mesh)
	s.nas.dir.Store(&s.inbox)
}

// mirror runs a mirror, and checks its exit code and whether it has adopted files.
func (s *adoptionScene) mirror(user string, code int, adopts bool) *sceneHost {
	s.t.Helper()
	p := s.run(user, "publish SRC --mirror"+s.mesh)
	p.wantExit(s.t, code)
	p.wantText(s.t, "ADOPTED", adopts)
	return p
}

func TestAnInterruptedAdoptionContinuesOnlyForItsSender(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.mesh = " --allow any" // Without keys, the users of one host count as one.
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		s.nas.Stop()
		// Keep only the record of the beginning.
		records := filepath.Join(s.inbox, ".filemq/adoptions")
		begun, _, _ := strings.CutLast(strings.TrimSpace(string(check.Must(os.ReadFile(records)))), "\n")
		hosttest.WriteFile(t, records, begun+"\n")
		check.NoError(t, os.Remove(filepath.Join(s.inbox, ".filemq/mirrors")))
		check.NoError(t, os.Remove(filepath.Join(s.inbox, ".senders")))

		s.restart("--adopt run")
		s.run("bob", "publish SRC --mirror --check"+s.mesh).wantExit(t, 0, unownedWarning)
		s.restart("")
		s.mirror("ann", 0, true)
		s.mirror("bob", 1, false)
	})
}

func TestALostRecordOfAdoptionsGivesNobodyTheTree(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		s.nas.Stop()
		check.NoError(t, os.Truncate(filepath.Join(s.inbox, ".filemq/adoptions"), 0))
		for range 2 {
			s.restart("--adopt run")
			s.mirror("bob", 1, false)
		}
		s.restart("")
		s.restart("--adopt run")
		s.mirror("bob", 0, true)
	})
}

func TestAnAdoptionFollowsNoLinkOfTheCopy(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		hosttest.WriteFiles(t, s.inbox, "beside/x")
		hosttest.Symlink(t, "../beside", s.copy("out"))
		hosttest.Symlink(t, "d", s.copy("in"))
		s.write("out/x", "beside/x")
		s.write("in/c", "d/c")
		s.restart("--adopt run")
		s.mirror("ann", 1, true).wantText(t, "ADOPTED   3 files", true)
		s.remove("out")
		s.remove("in")
		s.mirror("ann", 0, false)
		s.nas.wantTree(t, "a=a b=b d/c=d/c in->d out->../beside")
		check.Equal(t, "the directory beside it", hosttest.Tree(t, s.inbox+"/beside"), "x=beside/x")
	})
}

func TestADirectoryThatHasGoneIsNoLongerOffered(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		time.Sleep(time.Second)
		check.NoError(t, os.RemoveAll(s.copy("")))
		s.mirror("ann", 0, false)
		s.mirror("bob", 1, false)
		s.nas.wantText(t, "has adopted", false)
	})
}

func TestANewModeSeparatesAnAdoptedFileFromItsHardLinks(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		stat := func(name string) os.FileInfo { return check.Must(os.Lstat(filepath.Join(s.inbox, name))) }
		for name, mode := range map[string]os.FileMode{"a": 0o644, "b": 0o600} {
			hosttest.Chmod(t, filepath.Join(s.source, name), 0o644)
			hosttest.Chmod(t, s.copy(name), mode)
			check.NoError(t, os.Link(s.copy(name), filepath.Join(s.inbox, name)))
		}
		written := stat("a").ModTime()
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		check.Equal(t, "a file with the right mode is the same", os.SameFile(stat("a"), stat("run/a")), true)

		hosttest.Chmod(t, filepath.Join(s.source, "a"), 0o700)
		check.NoError(t, os.Chtimes(filepath.Join(s.source, "a"), time.Time{}, time.Unix(1e9, 0)))
		s.mirror("ann", 0, false)
		hosttest.WantModes(t, s.inbox, map[string]string{"a": "-rw-r--r--", "run/a": "-rwx------", "b": "-rw-------", "run/b": "-rw-r--r--"})
		check.Equal(t, "the time of the other name", stat("a").ModTime(), written)
		check.Equal(t, "the time of the copy", stat("run/a").ModTime().Unix(), 1e9)
	})
}

func TestACopyThatWasEditedLikeItsSourceIsNotRewritten(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		s.write("a", "both ends")
		hosttest.WriteFile(t, s.copy("a"), "both ends")
		before := check.Must(os.Stat(s.copy("a")))
		s.mirror("ann", 0, false)
		check.Equal(t, "it is the same file", os.SameFile(before, check.Must(os.Stat(s.copy("a")))), true)
		s.write("a", "it is an unmodified copy")
		s.mirror("ann", 0, false)
	})
}

func TestASenderCannotMakeUpAMajority(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		anns := s.source
		s.useSource("1", "2", "3", "4")
		s.run("bob", "publish SRC").wantExit(t, 0)
		s.write("5", "x")
		s.mirror("bob", 1, false).wantText(t, "nothing was adopted", true)
		s.source = anns
		s.mirror("ann", 0, true)
		s.nas.wantTree(t, "1=x 2=x 3=x 4=x a=a b=b d/c=d/c")
	})
}

func TestAMirrorKeepsItsOwnTreeHoweverManyFilesTheUserHasAdded(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		check.NoError(t, os.RemoveAll(s.copy("")))
		s.restart("")
		s.mirror("ann", 0, false)
		hosttest.WriteFiles(t, s.copy(""), "1", "2", "3", "4")
		s.restart("--adopt run")
		s.mirror("bob", 1, false)
		s.mirror("ann", 0, false)
	})
}

func TestNobodyCanAdoptTheSourceOfAMirror(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		s.restart("--adopt run")
		s.run("ann", "publish "+s.copy("")+" --mirror").wantExit(t, 0, "is the source itself")
		s.mirror("bob", 0, false)
		s.restart("--adopt run")
		s.remove("a")
		s.mirror("bob", 0, false)
		s.nas.wantTree(t, "a=a b=b d/c=d/c")
	})
}

func TestAnAdoptionLeavesTheGroupItsWriteAccess(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		hosttest.Chmod(t, s.source, 0o775)
		hosttest.Chmod(t, s.source+"/d", 0o755)
		hosttest.Chmod(t, s.copy(""), 0o775)
		hosttest.Chmod(t, s.copy("d"), os.ModeSticky|0o777)
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		hosttest.WantModes(t, s.inbox, map[string]string{"run": "drwxrwxr-x", "run/d": "dtrwxr-xr-x"})
	})
}

func TestAnAdoptedDirectoryBecomesWritable(t *testing.T) {
	playAdoption(t, func(t *testing.T, s *adoptionScene) {
		for _, dir := range []string{s.source + "/d", s.copy("d")} {
			hosttest.Chmod(t, dir, 0o555)
			defer hosttest.Chmod(t, dir, 0o755)
		}
		s.restart("--adopt run")
		s.mirror("ann", 0, true)
		hosttest.WantModes(t, s.inbox, map[string]string{"run/d": "drwxr-xr-x"})
	})
}
