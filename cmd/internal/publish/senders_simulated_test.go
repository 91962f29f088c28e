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

// users gives each name a home directory, and so a ledger, of its own.
type users struct {
	*publishScene
	homes string
	runs  int
}

// run starts a command as a user. The previous one must have exited.
func (u *users) run(user, line string) *sceneHost {
	for _, setting := range hosttest.HomeEnv(filepath.Join(u.homes, user)) {
		name, value, _ := strings.Cut(setting, "=")
		check.NoError(u.t, os.Setenv(name, value)) // playPublish restores it.
	}
	u.runs++
	return u.start(user+strings.Repeat("x", u.runs), line)
}

func newUsers(s *publishScene) *users { return &users{publishScene: s, homes: filepath.Dir(s.source)} }

func TestAnotherSendersFileIsReplacedOnlyWithForce(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR")
		send := func(user, text, flags string, code int, want string) {
			t.Helper()
			s.write("f", text)
			run := u.run(user, publish+flags)
			run.wantExit(t, code)
			run.wantText(t, "replace it with zyre publish --force", code != 0)
			check.Equal(t, "the copy after "+text, nas.read("f"), want)
		}
		send("ann", "ann 1", "", 0, "ann 1")
		send("bob", "bob 1", "", 1, "ann 1")
		send("bob", "ann 1", "", 0, "ann 1") // An identical file keeps its owner.
		send("bob", "bob 2", "", 1, "ann 1")
		send("ann", "ann 2", "", 0, "ann 2")
		send("bob", "bob 3", " --force", 0, "bob 3")
		nas.Kill()
		nas.Start()
		send("ann", "ann 3", "", 1, "bob 3")
		send("bob", "bob 4", "", 0, "bob 4")
		send("ann", "bob 4", " --force", 0, "bob 4")
		send("ann", "ann 4", "", 0, "ann 4")

		check.NoError(t, os.Remove(filepath.Join(*nas.dir.Load(), "run/f")))
		send("bob", "ann 4", "", 0, "ann 4")
		send("bob", "bob 5", "", 0, "bob 5")
	})
}

func TestTheRefusalOfALargeFileReachesItsSender(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		s.start("nas", "receive DIR")
		s.write("f", strings.Repeat("a", 4<<20))
		u.run("ann", "publish SRC").wantExit(t, 0)
		s.write("f", strings.Repeat("b", 4<<20))
		u.run("bob", "publish SRC").wantExit(t, 1, "replace it with zyre publish --force")
	})
}

func TestOverwriteButNotFromLetsSendersReplaceEachOthersFiles(t *testing.T) {
	for flags, want := range map[string]struct {
		code int
		text string
	}{"--overwrite": {0, "bob"}, "--from annx --from bobxx": {1, "ann"}} {
		playPublish(t, 1, func(t *testing.T, s *publishScene) {
			u := newUsers(s)
			nas := s.start("nas", "receive DIR "+flags)
			s.write("f", "ann")
			u.run("ann", "publish SRC").wantExit(t, 0)
			s.write("f", "bob")
			u.run("bob", "publish SRC").wantExit(t, want.code)
			check.Equal(t, "the copy with "+flags, nas.read("f"), want.text)
		})
	}
}

func TestAModifiedCopyOfAnUnchangedFileFailsTheRun(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR")
		s.write("f", "sent")
		u.run("ann", publish).wantExit(t, 0)
		hosttest.WriteFile(t, filepath.Join(*nas.dir.Load(), "run/f"), "edited")
		p := u.run("ann", publish)
		p.wantExit(t, 1, "changed here")
		check.Equal(t, "a retry in "+p.output.String(), strings.Count(p.output.String(), "SENT") > 1, false)
		check.Equal(t, "the copy", nas.read("f"), "edited")
	})
}

func TestASenderWithoutALedgerCanUpdateItsFile(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		hosttest.WriteFile(t, filepath.Join(u.homes, "homeless"), "not a directory")
		nas := s.start("nas", "receive DIR")
		for _, text := range []string{"1", "2"} {
			s.write("f", text)
			u.run("homeless", "publish SRC").wantExit(t, 0)
			check.Equal(t, "the copy", nas.read("f"), text)
		}
	})
}

func TestAnotherSendersFileIsNotDeleted(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR")
		s.write("f", "ann")
		s.write("g", "ann")
		u.run("ann", "publish SRC").wantExit(t, 0)

		s.remove("g")
		s.write("g/inner", "bob")
		u.run("bob", "publish SRC").wantExit(t, 1, "to delete it, use zyre publish --force")
		check.Equal(t, "the file in the place of a directory", nas.read("g"), "ann")

		s.remove("g")
		s.write("own", "bob")
		s.write("other", "bob")
		u.run("bob", "publish SRC --stay")
		time.Sleep(10 * time.Second)
		check.Equal(t, "the sender's own file", nas.read("own"), "bob")
		s.remove("f")
		s.remove("own")
		time.Sleep(time.Minute)
		check.Equal(t, "the other sender's file", nas.read("f"), "ann")
		check.Equal(t, "the sender's own file after its deletion", nas.read("own"), "")
	})
}

func TestAnAdoptedFileBelongsToItsNewSender(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		inbox := filepath.Join(u.homes, "inbox")
		first := s.start("first", "receive "+inbox+" --archive --count 1")
		s.write("f", "ann")
		u.run("ann", "publish SRC").wantExit(t, 0)
		first.wantExit(t, 0)

		s.start("nas", "receive "+inbox+" --archive --adopt run")
		u.run("bob", "publish SRC --mirror").wantExit(t, 0, "ADOPTED")
		s.write("f", "bob")
		u.run("bob", "publish SRC --mirror").wantExit(t, 0)
		check.Equal(t, "the inbox", hosttest.Tree(t, filepath.Join(inbox, "run")), "f=bob")
	})
}

func TestAPrivateFileArrivesPrivateWithoutPreserve(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.write("closed/f", "x")
		s.write("small", "x")
		s.write("large", strings.Repeat("x", 4<<20))
		for name, mode := range map[string]os.FileMode{"closed": 0o700, "small": 0o700, "large": 0o600} {
			hosttest.Chmod(t, filepath.Join(s.source, name), mode)
		}
		nas := s.start("nas", "receive DIR")
		s.start("ann", publish).wantExit(t, 0)
		hosttest.WantModes(t, filepath.Join(*nas.dir.Load(), "run"), map[string]string{"closed": "drwx------", "small": "-rw-------", "large": "-rw-------"})
	})
}
