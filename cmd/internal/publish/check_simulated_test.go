package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// The reasons why a second mirror is refused.
const (
	anotherSender = "another sender mirrors that directory"
	anotherSource = "the copy comes from another directory or machine"
)

func TestCheckListsWhatDiffersAndChangesNothing(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(5)
		s.write("old/f", "x")
		s.write("kept/f", "x")
		nas := s.start("nas", "receive DIR --archive")
		s.start("before", "publish SRC --mirror --check").wantExit(t, 1, "  missing        run/f0\n")
		check.Equal(t, "the copy", hosttest.Mode(filepath.Join(*nas.dir.Load(), "run")), hosttest.Gone)
		s.start("first", "publish SRC --mirror").wantExit(t, 0)
		s.start("equal", "publish SRC --mirror --check").wantExit(t, 0, ": identical\n")

		copied := filepath.Join(*nas.dir.Load(), "run")
		hosttest.WriteFile(t, copied+"/kept/private", "the user's")
		hosttest.WriteFile(t, copied+"/f4", "modified")
		check.NoError(t, os.Remove(copied+"/f0"))
		for _, name := range []string{"f2", "f4", "old", "kept"} {
			s.remove(name)
		}
		s.write("f1", "edited")
		s.write("f2/f", "x")
		p := s.start("differing", "publish SRC --mirror --check")
		p.wantExit(t, 1, `: 9 differences
  missing        run/f0
  other content  run/f1
  other type     run/f2/
  missing        run/f2/f
  extra          run/f4
  to delete      run/kept/f
  to delete      run/old/
  to delete      run/old/f
  extra          run/ has at least 1 of the user's or another sender's entries
`, "keeping run/f4, which the source lacks", "differs from the source at nas")
		p.wantText(t, "private", false)
		check.Equal(t, "the copies", nas.read("f1")+nas.read("old/f"), "1x")
	})
}

func TestCheckFailsUnlessEveryReceiverThatCountsHasAnswered(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		const command = "publish SRC --mirror --check --wait 3s"
		s.start("alone", command).wantExit(t, 1, "nobody is receiving")
		s.start("nas", "receive DIR --archive")
		s.start("choosy", "receive DIR --archive --from other")
		s.start("first", "publish SRC --mirror").wantExit(t, 0)
		s.start("a", command).wantExit(t, 0)
		s.start("b", command+" --expect choosy").wantExit(t, 1, "could not check choosy")
		s.start("c", command+" --expect nas,absent").wantExit(t, 1, "absent is not here", "could not check absent")
		s.start("plain", "receive DIR")
		s.start("d", command).wantExit(t, 1, "could not check plain", "needs zyre receive --archive")
		s.start("e", command+" --expect nas").wantExit(t, 0, "warning: plain ")
		s.start("f", command+" --to nas").wantExit(t, 0)
		s.start("g", command+" --to plain").wantExit(t, 1)
	})
}

func TestCheckReportsThatARunWouldRefuseAnotherSource(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(3)
		s.write("../other/g", "x")
		s.start("nas", "receive DIR --archive")
		s.start("first", "publish SRC --mirror").wantExit(t, 0)
		other := "publish " + filepath.Join(s.source, "../other") + " --as run --mirror --check"
		s.start("a", other).wantExit(t, 1, "was not checked: run: nothing was changed, because "+anotherSource)
		s.start("b", other+" --force").wantExit(t, 1, "to delete", "a run would first hand run over")
		s.start("c", strings.TrimSuffix(other, "--check")).wantExit(t, 1, "nothing was changed")
	})
}

func TestCheckRejectsFlagsThatChangeSomething(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		s.start("a", "publish SRC --check").wantExit(t, 2, "--check needs --mirror")
		s.start("b", "publish SRC --check --mirror --stay").wantExit(t, 2, "--stay")
		s.start("c", "publish SRC --check --mirror --reinstall --expect nas").wantExit(t, 2, "--reinstall")
	})
}
