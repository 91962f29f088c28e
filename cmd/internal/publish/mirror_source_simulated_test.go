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
			refused.wantExit(t, 1, "would lose 2 of 3 files", "--force")
			check.Equal(t, "a line for each file", strings.Contains(refused.output.String(), "FAILED"), false)
			nas.wantTree(t, ".git/1=x .git/2=x .git/3=x a=x b=x c=x")
			check.Equal(t, "the empty directory", hosttest.Mode(filepath.Join(*nas.dir.Load(), "run/empty")), hosttest.Gone)
		}
		s.remove("empty")
		s.start("forced", publish+" --force").wantExit(t, 0)
		nas.wantTree(t, ".git/1=x .git/2=x .git/3=x a=other z=x")

		s.useSource("z") // It was moved, and lacks only half of the visible files.
		s.start("moved", publish).wantExit(t, 0)
		check.NoError(t, os.Rename(filepath.Join(s.source, "z"), filepath.Join(s.source, "y")))
		s.start("same", publish).wantExit(t, 0)
		nas.wantTree(t, "y=x")
	})
}

func TestARefusedMirrorChangesNoOtherTree(t *testing.T) {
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
		s.start("second", "publish SRC "+docs("recipe")+" --mirror").wantExit(t, 1, "its copy of docs")
		nas.wantTree(t, "a=x b=x")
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
		standing.wantText(t, "would lose 1 of 1 file", true)
		nas.wantTree(t, "a=x")
		empty.wantTree(t, "z=x")

		standing.Kill()
		time.Sleep(time.Minute)
		s.write("a", "bob")
		standing = u.run("bob", "publish SRC --mirror --stay")
		time.Sleep(time.Minute)
		check.Equal(t, "the refusal", strings.Contains(standing.output.String(), "another sender"), true)
		nas.wantTree(t, "a=x z=x")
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
		s.start("resolved", "publish SRC/../2 --as run --mirror").wantExit(t, 0)
		nas.wantTree(t, "app3=x")
	})
}

func TestAMirrorDoesNotClaimItsSiblings(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		nas := s.start("nas", "receive DIR --archive")
		s.useSource("monday")
		s.start("first", "publish SRC --mirror --as run/b").wantExit(t, 0)
		nas.Stop()
		check.NoError(t, os.Remove(filepath.Join(*nas.dir.Load(), ".publications-1"))) // Release 0.9.0 records no sources.
		nas.Start()

		s.useSource("x")
		s.start("sibling", "publish SRC --mirror --as run/a").wantExit(t, 0)
		s.useSource("z")
		s.start("parent", "publish SRC --mirror").wantExit(t, 1, "comes from another directory")
		s.useSource("tuesday")
		s.start("second", "publish SRC --mirror --as run/b").wantExit(t, 0)
		nas.wantTree(t, "a/x=x b/tuesday=x")
	})
}
