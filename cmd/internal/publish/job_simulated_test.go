package publish

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// inEachMode plays a scene with each way to publish once to the receiver nas.
func inEachMode(t *testing.T, play func(t *testing.T, s *publishScene, publish string)) {
	for name, flags := range map[string]string{"plain": "", "expect": "--expect nas", "to": "--to nas"} {
		t.Run(name, func(t *testing.T) {
			playPublish(t, 1, func(t *testing.T, s *publishScene) { play(t, s, "publish SRC --wait 20s "+flags) })
		})
	}
}

func TestPublishNamesAFullReceiverAndTheCause(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "more than ten bytes")
		s.start("a", "publish SRC").wantExit(t, 1, "waited 3s: nobody is receiving files on this mesh")
		s.start("full", "receive DIR --max-file 10")
		s.start("b", "publish SRC").wantExit(t, 1, "no peer could receive run/f", "no room")
		s.start("nas", "receive DIR")
		s.start("c", "publish SRC").wantExit(t, 1, "sent once", "warning: full ", "could not store run/f", "no room", "1 receiver did not get everything")
		s.start("d", "publish SRC --expect nas").wantExit(t, 0, "confirmed by 1 device")
	})
}

func TestAReceiverThatDeclinesIsNoFailure(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("f", "x")
		s.start("nas", "receive DIR --archive")
		s.start("choosy", "receive DIR --from other")
		s.start("p", "publish SRC").wantExit(t, 0, "sent once")
		s.start("m", "publish SRC --mirror").wantExit(t, 0)
	})
}

func TestPublishFailsIfItsReceiverLeavesHalfway(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("a", "small")
		s.write("b", randomText(1, 500_000))
		nas, p := s.start("nas", "receive DIR --count 1"), s.start("p", "publish SRC")
		s.lan.SetLink(p.Host, nas.Host, zyretest.Link{Rate: 50_000})
		p.wantExit(t, 1, "nobody got run/b;", "disconnected before receiving all files")
	})
}

func TestPublishSkipsAVanishedFile(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.writeMany(minBulkFiles + 1)
		nas := s.start("nas", "receive DIR")
		s.start("first", publish).wantExit(t, 0)
		nas.Stop()
		s.write("f1", "new")
		p := s.start("second", publish)
		time.Sleep(2500 * time.Millisecond)
		s.remove("f0")
		time.Sleep(2 * time.Second)
		nas.Start()
		p.wantExit(t, 0, "1 left out (removed while", "f0\n")
		check.Equal(t, "the earlier copy", nas.read("f0"), "0")
		check.Equal(t, "another file", nas.read("f1"), "new")
	})
}

func TestPublishFailsIfItsDirectoryDisappears(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.writeMany(2)
		p := s.start("p", publish)
		time.Sleep(time.Second)
		s.remove(".")
		p.wantExit(t, 1, "run was removed while it was being published")
	})
}

func TestAStandingOfferPausesWithoutItsDirectory(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(2)
		s.write("sub/f", "x")
		nas, p := s.start("nas", "receive DIR"), s.start("p", "publish SRC --stay")
		expect := func(what, want string) {
			time.Sleep(5 * time.Second)
			check.Equal(t, what, nas.read("f0")+nas.read("f1")+nas.read("sub/f"), want)
		}
		expect("at first", "01x")
		s.remove("sub")
		expect("without a subdirectory", "01")
		check.NoError(t, os.Rename(s.source, s.source+".ejected"))
		expect("without the directory", "01")
		p.wantText(t, "publishing is paused", true)
		check.NoError(t, os.Mkdir(s.source, 0o755))
		expect("with an empty one in its place", "01")
		s.write("f0", "new")
		expect("once it is back", "new")
	})
}

func TestAChangingFileIsNamedAndNotConfirmed(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(2)
		nas, p := s.start("nas", "receive DIR"), s.start("p", "publish SRC --stay --expect nas")
		for i := range 60 {
			s.write("f1", strings.Repeat("step", i))
			time.Sleep(300 * time.Millisecond)
			if i == 15 {
				p.wantText(t, "waiting to publish run/f1, because it keeps changing", true)
			}
		}
		p.Stop()
		p.wantExit(t, 1, "confirmed by 0 of 1", "it was not sent")
		p.wantText(t, "CONFIRMED", false)
		check.Equal(t, "the other file", nas.read("f0"), "0")
	})
}

// Many files are confirmed by reports, but a copy from an earlier run must still be verified.
func TestManyFilesAreVerified(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		isPrivate, isExpected := strings.Contains(publish, "--to"), strings.Contains(publish, "--expect")
		s.writeMany(minBulkFiles)
		if isExpected {
			s.writeMany(engine.MaxFiles + 1)
		}
		nas := s.start("nas", "receive DIR")
		s.start("first", publish).wantExit(t, 0)
		check.Equal(t, "a copy", nas.read("f5"), "5")
		hosttest.WriteFile(t, filepath.Join(*nas.dir.Load(), "run", "f5"), "edited")
		switch p := s.start("second", publish); {
		case isPrivate:
			other := s.start("other", "receive DIR")
			p.wantExit(t, 1, "rejected run/f5", "changed here")
			other.wantText(t, "run/", false)
		default:
			p.wantExit(t, 1, "run/f5", "changed here")
		}
	})
}

func TestPublishWarnsOfAFileThatHasGrown(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.writeMany(2)
		p := s.start("p", "publish SRC")
		time.Sleep(time.Second)
		s.write("f1", "longer")
		s.start("nas", "receive DIR")
		p.wantExit(t, 0, "warning: run/f1 changed during this run")
	})
}

func TestAnIdleOfferSendsAReplacedFileWithinTwoSeconds(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("fw", "first")
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay --expect nas --batch 1")
		for i := range 5 {
			time.Sleep(15*time.Second + 230*time.Millisecond) // Each round meets the timers in another phase.
			text := strings.Repeat("new", i+1)
			s.write("../next", text)
			check.NoError(t, os.Rename(filepath.Join(s.source, "../next"), filepath.Join(s.source, "fw")))
			time.Sleep(2 * time.Second)
			check.Equal(t, "the copy", nas.read("fw"), text)
		}
	})
}

func TestAReservedNameFailsAtOnce(t *testing.T) {
	inEachMode(t, func(t *testing.T, s *publishScene, publish string) {
		s.write("f", "x")
		nas := s.start("nas", "receive DIR")
		s.start("first", publish).wantExit(t, 0)
		hosttest.WriteFile(t, filepath.Join(*nas.dir.Load(), "run/box.db"), "mine")
		hosttest.WriteFile(t, filepath.Join(*nas.dir.Load(), "run/box.db.lock"), "")
		s.write("box.db-wal", "planted")
		s.start("second", publish).wantExit(t, 1, "the name is reserved")
		check.Equal(t, "the side file", nas.read("box.db-wal"), "")
		check.Equal(t, "the attempts", strings.Count(nas.output.String(), "the name is reserved"), 1)
	})
}
