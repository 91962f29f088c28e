//go:build unix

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
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/internal/testing/meshtest"
)

// useSource switches to a new directory that is also named "run", and has these files.
func (s *publishScene) useSource(files ...string) {
	s.source = filepath.Join(s.t.TempDir(), "run")
	for _, name := range files {
		s.write(name, "x")
	}
}

func TestAMirrorOfAnotherDirectoryNeedsForce(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		publish += " --mirror"
		nas := s.start("nas", "receive DIR --archive")
		s.useSource(".git/1", ".git/2", ".git/3", "a", "b", "c")
		s.start("work", publish).wantExit(t, 0)
		nas.Kill()
		nas.Start()

		s.useSource(".git/1", ".git/2", ".git/3", "z")
		s.write("a", "other")
		hosttest.Mkdir(t, filepath.Join(s.source, "empty"), 0o755)
		for _, name := range []string{"home", "again"} {
			refused := s.start(name, publish)
			refused.wantExit(t, 1, anotherSource, "--force")
			refused.wantText(t, "run/a", false)
			nas.wantTree(t, ".git/1=x .git/2=x .git/3=x a=x b=x c=x")
			check.Equal(t, "the empty directory", hosttest.Mode(filepath.Join(*nas.dir.Load(), "run/empty")), hosttest.Gone)
		}
		s.remove("empty")
		s.start("forced", publish+" --force").wantExit(t, 0)
		nas.wantTree(t, ".git/1=x .git/2=x .git/3=x a=other z=x")

		s.useSource(".git/1", ".git/2", ".git/3", "new", "z") // It was moved, and has only gained a file.
		s.write("a", "other")
		s.start("moved", publish).wantExit(t, 0)
		check.NoError(t, os.Rename(filepath.Join(s.source, "z"), filepath.Join(s.source, "y")))
		s.start("same", publish).wantExit(t, 0)
		nas.wantTree(t, ".git/1=x .git/2=x .git/3=x a=other new=x y=x")
	})
}

func TestEachDirectoryIsAMirrorOfItsOwn(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		nas := s.start("nas", "receive DIR --archive")
		s.useSource("a", "b")
		docs := func(file string) string {
			dir := filepath.Join(t.TempDir(), "docs")
			hosttest.WriteFile(t, filepath.Join(dir, file), "x")
			return dir
		}
		s.start("first", "publish SRC "+docs("contract")+" --mirror").wantExit(t, 0)
		s.remove("b")
		s.start("second", "publish SRC "+docs("recipe")+" --mirror").wantExit(t, 1, "docs: nothing was changed")
		check.Equal(t, "the refused copy", hosttest.Tree(t, filepath.Join(*nas.dir.Load(), "docs")), "contract=x")
		nas.wantTree(t, "a=x")
	})
}

func TestAStandingMirrorOverridesNoRefusal(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR --archive")
		s.useSource("a")
		u.run("ann", "publish SRC --mirror").wantExit(t, 0)

		s.useSource("z")
		empty := s.start("empty", "receive DIR --archive")
		standing := u.run("ann", "publish SRC --mirror --stay")
		time.Sleep(time.Minute)
		standing.wantText(t, anotherSource, true)
		nas.wantTree(t, "a=x")
		empty.wantTree(t, "z=x")

		standing.Kill()
		time.Sleep(time.Minute)
		s.write("a", "bob")
		standing = u.run("bob", "publish SRC --mirror --stay")
		time.Sleep(time.Minute)
		check.Equal(t, "the refusals, one for each receiver", strings.Count(standing.output.String(), anotherSender), 2)
		nas.wantTree(t, "a=x")
	})
}

func TestAMirrorFollowsALinkThatHasMovedOn(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		nas := s.start("nas", "receive DIR --archive")
		for _, release := range []string{"1", "2"} {
			s.write("../"+release+"/app"+release, "x")
			s.link(".", release)
			s.start("p"+release, "publish SRC --mirror").wantExit(t, 0)
		}
		s.remove("app2")
		s.write("app3", "x")
		s.start("resolved", "publish SRC/../2 --as run --mirror").wantExit(t, 1, anotherSource)
		s.start("again", "publish SRC --mirror").wantExit(t, 0)
		nas.wantTree(t, "app3=x")
	})
}

func TestAMirrorLiesInsideAnotherOnlyWhereThatExcludesIt(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		u := newUsers(s)
		nas := s.start("nas", "receive DIR --archive")
		s.useSource("monday")
		u.run("ann", "publish SRC --mirror --as run/b").wantExit(t, 0)
		s.useSource("x")
		u.run("ann", "publish SRC --mirror --as run/a").wantExit(t, 0)

		s.useSource("z")
		u.run("ann", "publish SRC --mirror").wantExit(t, 1, anotherSource)
		u.run("bob", "publish SRC --mirror --exclude /a").wantExit(t, 1, anotherSender)
		u.run("bob", "publish SRC --mirror --as run/a/inner").wantExit(t, 1, anotherSender)
		nas.wantTree(t, "a/x=x b/monday=x")
		u.run("bob", "publish SRC --mirror --exclude /a --exclude /b --exclude /c").wantExit(t, 0)
		u.run("eve", "publish SRC --mirror --as run/c").wantExit(t, 0)
		u.run("eve", "publish SRC --mirror --as run/d").wantExit(t, 1, anotherSender)
		nas.wantTree(t, "a/x=x b/monday=x c/z=x z=x")
	})
}

// inEachKindOfMesh calls play with a function that returns the flags of a user.
func inEachKindOfMesh(t *testing.T, play func(t *testing.T, u *users, kind string, flagsOf func(string) string)) {
	r := meshtest.NewRoster(t, "", "nas", "ann", "bob")
	secret := clitest.WriteFile(t, "secret", "a passphrase that is long enough")
	for kind, flagsOf := range map[string]func(string) string{
		"open":       func(string) string { return "" },
		"roster":     func(user string) string { return " --roster " + r.Dir(user) },
		"passphrase": func(string) string { return " --secret-file " + secret },
	} {
		t.Run(kind, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) { play(t, newUsers(s), kind, flagsOf) })
		})
	}
}

func TestAnotherSendersMirrorNeedsForce(t *testing.T) {
	long.Only(t)
	inEachKindOfMesh(t, func(t *testing.T, u *users, kind string, flagsOf func(string) string) {
		nas := u.start("nas", "receive DIR --archive --overwrite"+flagsOf("nas"))
		mirror := func(user, flags string) *sceneHost { return u.run(user, "publish SRC --mirror"+flags+flagsOf(user)) }
		u.useSource("both", "edited", "only-ann")
		anns := u.source
		mirror("ann", "").wantExit(t, 0)
		hosttest.WriteFile(t, nas.path("edited"), "the user's")

		u.useSource("only-bob")
		u.write("both", "bob")
		mirror("bob", "").wantExit(t, 1, anotherSender, "--as", "--force")
		nas.wantTree(t, "both=x edited=the user's only-ann=x")
		if kind == "passphrase" { // Only the first key can change a file.
			mirror("bob", " --force").wantExit(t, 1, anotherSender)
			nas.wantTree(t, "both=x edited=the user's only-ann=x")
			return
		}
		mirror("bob", " --force").wantExit(t, 0)
		nas.wantTree(t, "both=bob edited=the user's only-bob=x")
		nas.wantAside(t, "only-ann=x")

		nas.Kill()
		nas.Start()
		u.remove("both")
		mirror("bob", "").wantExit(t, 0, "1 deleted")
		u.source = anns
		mirror("ann", "").wantExit(t, 1, anotherSender)
		nas.wantTree(t, "edited=the user's only-bob=x")
	})
}

func TestAnAdoptionHandsOverAnotherSendersMirror(t *testing.T) {
	long.Only(t)
	inEachKindOfMesh(t, func(t *testing.T, u *users, kind string, flagsOf func(string) string) {
		inbox := filepath.Join(u.homes, "inbox")
		nas := u.start("nas", "receive "+inbox+" --archive"+flagsOf("nas"))
		u.useSource(".git/HEAD", "a", "b", "only-ann")
		u.run("ann", "publish SRC --mirror"+flagsOf("ann")).wantExit(t, 0)
		nas.Stop()

		nas = u.start("again", "receive "+inbox+" --archive --adopt run"+flagsOf("nas"))
		nas.dir.Store(&inbox)
		u.useSource("unrelated")
		u.run("bob", "publish SRC --mirror"+flagsOf("bob")).wantExit(t, 1, "nothing was adopted")
		u.useSource(".git/HEAD", ".git/new", "a")
		u.write("b", "bob")
		if kind == "passphrase" { // Only the first key can change a file, so bob gets only the identical ones.
			u.run("bob", "publish SRC --mirror"+flagsOf("bob")).wantExit(t, 1, "ADOPTED   2 files", "another sender has delivered")
			nas.wantTree(t, ".git/HEAD=x .git/new=x a=x b=x only-ann=x")
			return
		}
		u.run("bob", "publish SRC --mirror"+flagsOf("bob")).wantExit(t, 0, "ADOPTED   4 files")
		u.run("ann", "publish SRC --mirror"+flagsOf("ann")).wantExit(t, 1, anotherSender)
		nas.wantTree(t, ".git/HEAD=x .git/new=x a=x b=bob")
		nas.wantAside(t, "only-ann=x")
	})
}
