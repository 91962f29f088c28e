//go:build unix

package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/content/treeentry"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func (s *publishScene) link(name, target string) {
	hosttest.Symlink(s.t, target, filepath.Join(s.source, name))
}

func (h *sceneHost) wantTree(t *testing.T, want string) {
	t.Helper()
	check.Equal(t, "the received tree", hosttest.Tree(t, filepath.Join(*h.dir.Load(), "run")), want)
}

func TestAWholeTreeArrives(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		for _, name := range []string{".git/HEAD", "f", "f~", "x.ln", ".senders", "sub/build/f", "../outside", "publish.key~", "window.secret", ".window.secret.swp"} {
			s.write(name, "f")
		}
		s.link("sub/up", "../.git")
		s.link("dangling", "none")
		s.link("followed", "../outside")
		s.link("state", ".senders")
		publish += " --archive --follow-links --exclude build"
		nas := s.start("nas", "receive DIR --archive")
		s.start("first", publish).wantExit(t, 0, "1 left out (matches --exclude)", "1 left out (state", "3 left out (roster", "lead outside")
		nas.wantTree(t, ".git/HEAD=f dangling->none f=f followed=f f~=f state->.senders sub/up->../.git x.ln=f")

		s.link("f~", "f")
		s.link("parent", "..")
		check.NoError(t, os.Chtimes(filepath.Join(s.source, "f"), time.Time{}, time.Unix(1e6, 0)))
		second := s.start("second", publish)
		second.wantExit(t, 0, "run/f~ link")
		second.wantText(t, "run/f 1", false)
		nas.wantTree(t, ".git/HEAD=f dangling->none f=f followed=f f~->f parent->.. state->.senders sub/up->../.git x.ln=f")
		check.Equal(t, "the new time", check.Must(os.Stat(filepath.Join(*nas.dir.Load(), "run/f"))).ModTime().Unix(), 1e6)
	})
}

func TestAPlainReceiverGetsTheOrdinaryFiles(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.write("f", "x")
		s.write(".env", "x")
		s.link("link", "f")
		nas := s.start("nas", "receive DIR --preserve")
		s.start("p", publish+" --archive").wantExit(t, 1, "run/.env", "and 1 more", treeentry.Refusal)
		nas.wantTree(t, "f=x")
		nas.wantText(t, "FAILED", false)
	})
}

func TestALinkStaysInsideOnlyItsOwnArgument(t *testing.T) {
	links := keptLinks{trees: []string{"a", "b/c"}}
	for target, isInside := range map[string]bool{"f": true, "../f": false, "../../a/f": false} {
		check.Equal(t, target, links.staysInside("b/c/link", target), isInside)
	}
}

func TestABatchCopiesTimesBesideAnEmptyDirectory(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		hosttest.Mkdir(t, filepath.Join(s.source, "empty"), 0o700)
		nas := s.start("nas", "receive DIR --archive")
		for _, seconds := range []int64{1e6, 2e6} {
			check.NoError(t, os.Chtimes(filepath.Join(s.source, "f"), time.Time{}, time.Unix(seconds, 0)))
			s.start(fmt.Sprint("p", seconds), "publish SRC --archive --expect nas --batch 1").wantExit(t, 0)
			check.Equal(t, "the time", check.Must(os.Stat(filepath.Join(*nas.dir.Load(), "run/f"))).ModTime().Unix(), seconds)
			hosttest.WantModes(t, *nas.dir.Load(), map[string]string{"run/empty": "drwx------"})
		}
	})
}

func TestAStandingOfferFollowsLinksAndTimes(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		s.link("changed", "f")
		s.link("deleted", "f")
		nas, p := s.start("nas", "receive DIR --archive"), s.start("p", "publish SRC --stay --archive --exclude *.log")
		time.Sleep(5 * time.Second)
		s.link("changed", "other")
		s.remove("deleted")
		s.write("new.log", "x")
		check.NoError(t, os.Chtimes(filepath.Join(s.source, "f"), time.Time{}, time.Unix(1e6, 0)))
		time.Sleep(5 * time.Second)
		nas.wantTree(t, "changed->other f=x")
		check.Equal(t, "the new time", check.Must(os.Stat(filepath.Join(*nas.dir.Load(), "run/f"))).ModTime().Unix(), 1e6)
		p.wantText(t, "is new", false)
	})
}
