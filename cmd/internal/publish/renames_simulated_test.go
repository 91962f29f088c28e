//go:build unix

package publish

import (
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyretest"
)

// followTime is enough for a rename to reach the receivers.
const followTime = 10 * time.Second

func (s *publishScene) rename(from, to string) {
	to = filepath.Join(s.source, to)
	check.NoError(s.t, os.MkdirAll(filepath.Dir(to), 0o755))
	check.NoError(s.t, os.Rename(filepath.Join(s.source, from), to))
}

// save replaces a file as an editor does.
func (s *publishScene) save(name, text string) {
	s.write(".saving", text)
	s.rename(".saving", name)
}

// readTree returns the text of each file below a directory, which may be changing.
func readTree(dir string) map[string]string {
	all := map[string]string{}
	_ = fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error {
		if text, err := os.ReadFile(filepath.Join(dir, name)); err == nil {
			all[name] = string(text)
		}
		return nil
	})
	return all
}

func (h *sceneHost) copies() map[string]string { return readTree(h.path("")) }

// wantCopies waits for followTime, and compares the host's files with a list of NAME=TEXT.
func (h *sceneHost) wantCopies(t *testing.T, want string) {
	t.Helper()
	time.Sleep(followTime)
	check.Equal(t, "the copies", listOf(h.copies()), want)
}

func listOf(files map[string]string) string {
	var list []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		list = append(list, name+"="+files[name])
	}
	return strings.Join(list, " ")
}

func skipWithoutBirthTimes(t *testing.T) {
	if filestore.BirthTime(t.TempDir()) == 0 {
		t.Skip("this file system cannot tell an edited file from a new one with its inode")
	}
}

// A renameModel has the files that a standing offer must follow.
type renameModel struct {
	*publishScene
	random *rand.Rand
	files  map[string]string
	serial int
}

func (m *renameModel) fresh(prefix string) string {
	m.serial++
	return fmt.Sprint(prefix, m.serial)
}

func (m *renameModel) pick() string {
	return slices.Sorted(maps.Keys(m.files))[m.random.IntN(len(m.files))]
}

func (m *renameModel) move(from, to string) {
	m.rename(from, to)
	for name, text := range maps.Clone(m.files) {
		if rest, isMoved := strings.CutPrefix(name+"/", from+"/"); isMoved {
			delete(m.files, name)
			m.files[path.Join(to, rest)] = text
		}
	}
}

// step makes a random change, and reports whether the publisher must notice it before the next one. It
// could not tell an editor's file from a new one once that is renamed.
func (m *renameModel) step() (needsPause bool) {
	name, other := m.pick(), m.pick()
	switch kind := m.random.IntN(9); {
	case kind == 0:
		m.move(name, path.Join(path.Dir(other), m.fresh("f")))
	case kind == 1:
		m.move(name, path.Join(m.fresh("d"), path.Base(name)))
	case kind == 2 && path.Dir(name) != ".":
		m.move(path.Dir(name), m.fresh("d"))
	case kind == 3 && name != other:
		m.move(name, "swap")
		m.move(other, name)
		m.move("swap", other)
	case kind == 4 && name != other && len(m.files) > 3:
		m.move(name, other)
	case kind == 5:
		m.files[name] = m.fresh("edit")
		m.write(name, m.files[name])
	case kind == 6:
		m.files[name] = m.fresh("save")
		m.save(name, m.files[name])
		return true
	case kind == 7 && len(m.files) > 3:
		delete(m.files, name)
		m.remove(name)
	case kind == 8:
		time.Sleep(followTime) // so that the old name is published, and no deletion is in doubt
		m.move(name, m.fresh("rotated"))
		m.files[name] = m.fresh("log")
		m.write(name, m.files[name])
		time.Sleep(followTime)
		m.write(m.fresh("new"), "unsent")
		return true
	}
	return false
}

func TestAStandingOfferFollowsRandomRenames(t *testing.T) {
	skipWithoutBirthTimes(t)
	for seed := range uint64(4) {
		playPublish(t, seed, func(t *testing.T, s *publishScene) {
			m := &renameModel{publishScene: s, random: rand.New(rand.NewPCG(seed, 0)), files: map[string]string{}}
			for _, name := range []string{"a", "b", "c", "trip/1", "trip/2", "trip/day/3"} {
				m.files[name] = m.fresh("text")
				s.write(name, m.files[name])
			}
			nas, away := s.start("nas", "receive DIR"), s.start("away", "receive DIR")
			p := s.start("p", "publish SRC --stay")
			away.wantCopies(t, listOf(m.files))
			away.Stop()
			for range 6 {
				for range 3 {
					if m.step() {
						break
					}
					time.Sleep(time.Duration(m.random.IntN(3)) * 700 * time.Millisecond)
				}
				nas.wantCopies(t, listOf(m.files))
			}
			away.Start()
			s.start("late", "receive DIR").wantCopies(t, listOf(m.files))
			away.wantCopies(t, listOf(m.files))
			if t.Failed() {
				t.Fatalf("seed %d:\n%s", seed, p.output)
			}
		})
	}
}

func TestAnOldCopyStaysUntilTheNewOneIsStored(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		text := randomText(1, 100_000)
		s.write("old", text)
		s.write("taken", "text")
		s.write("notes", "first")
		slow, fast, plain := s.start("slow", "receive DIR"), s.start("fast", "receive DIR"), s.startPlain("plain", dirstore.Room{})
		p := s.start("p", "publish SRC --stay")
		time.Sleep(followTime)
		s.lan.SetLink(p.Host, slow.Host, zyretest.Link{Rate: 5000})
		hosttest.WriteFile(t, fast.path("mine"), "the user's")
		s.rename("old", "new")
		s.rename("taken", "mine")
		for range 100 {
			time.Sleep(500 * time.Millisecond)
			check.Equal(t, "the slow receiver has a copy", slow.read("old") == text || slow.read("new") == text, true)
		}
		s.write("notes", "second") // It must overtake the deletion that waits.
		s.remove("new")
		slow.wantCopies(t, "mine=text notes=second")
		plain.wantCopies(t, "mine=text notes=second")
		fast.wantCopies(t, "mine=the user's notes=second taken=text")
	})
}

func TestARenameOntoANameWaitsForItsContent(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("from", "wanted")
		s.write("to", "old")
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay")
		nas.wantCopies(t, "from=wanted to=old")
		s.rename("from", "to")
		for i := range 50 { // It is not published while it keeps changing.
			s.write("to", strings.Repeat("x", i+1))
			time.Sleep(300 * time.Millisecond)
		}
		check.Equal(t, "the copies", listOf(nas.copies()), "from=wanted to=old")
		s.write("to", "settled")
		nas.wantCopies(t, "to=settled")
	})
}

func TestACopyStaysIfItsFileCannotBeFollowed(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		for _, name := range []string{"hidden", "backup", "excluded", "invalid", "saved"} {
			s.write(name, name[:1])
		}
		nas, p := s.start("nas", "receive DIR"), s.start("p", "publish SRC --stay --exclude build")
		const all = "backup=b excluded=e hidden=h invalid=i saved=s"
		nas.wantCopies(t, all)
		s.rename("hidden", ".hidden")
		s.rename("backup", "backup~")
		s.rename("excluded", "build/deep/excluded")
		s.rename("invalid", "invalid.ln")
		nas.wantCopies(t, all)
		p.wantText(t, "may have been renamed to a file that is not sent, so the old copies stay", true)
		p.wantText(t, "invalid.ln was renamed, but cannot be sent", true)
		s.start("late", "receive DIR").wantCopies(t, "saved=s")

		s.rename(".hidden", "visible")
		s.remove("backup~")
		nas.wantCopies(t, "excluded=e invalid=i saved=s visible=h")

		s.rename("saved", "unknown")
		s.save("unknown", "other")
		nas.wantCopies(t, "excluded=e invalid=i saved=s visible=h")
	})
}

func TestANewFileWithAFreedInodeIsNotSent(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("old", "public")
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay")
		nas.wantCopies(t, "old=public")
		s.remove("old")
		s.write("new", "secret")
		time.Sleep(followTime)
		check.Equal(t, "the new file", nas.read("new"), "")
	})
}

func TestANewFileWithAFormerNameIsNotSent(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("a", "1")
		s.write("b", "2")
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay")
		nas.wantCopies(t, "a=1 b=2")
		s.rename("a", "moved")
		s.rename("b", "removed")
		nas.wantCopies(t, "moved=1 removed=2")
		s.rename("moved", "last")
		s.remove("removed")
		nas.wantCopies(t, "last=1")
		s.write("moved", "secret")
		s.write("removed", "secret")
		nas.wantCopies(t, "last=1")
		s.rename("last", "moved")
		nas.wantCopies(t, "moved=1")
	})
}

func TestAMovedLinkDoesNotSendAnotherTarget(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("a/data", "public")
		hosttest.Symlink(t, "data", filepath.Join(s.source, "a/link"))
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay")
		nas.wantCopies(t, "a/data=public a/link=public")
		s.rename("a", "b")
		nas.wantCopies(t, "b/data=public b/link=public")
		s.write("c/data", "secret")
		s.rename("b/link", "c/link")
		nas.wantCopies(t, "b/data=public b/link=public")
	})
}

func TestAReplacedDirectoryWithdrawsWhatItLacks(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("dropped", "1")
		s.write("kept", "1")
		nas := s.start("nas", "receive DIR")
		s.start("p", "publish SRC --stay")
		nas.wantCopies(t, "dropped=1 kept=1")
		check.NoError(t, os.Rename(s.source, filepath.Join(t.TempDir(), "previous")))
		s.write("kept", "22")
		s.write("added", "2")
		nas.wantCopies(t, "kept=22")
	})
}

func TestARenameWithdrawsAFileThatLeavesItsArgument(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("leaves", "1")
		s.write("crosses", "2")
		s.write("../second/f", "3")
		s.write("../single", "4")
		nas := s.start("nas", "receive DIR")
		s.start("p", fmt.Sprintf("publish SRC %[1]s/second %[1]s/single --stay", filepath.Dir(s.source)))
		nas.wantCopies(t, "crosses=2 leaves=1")
		s.rename("leaves", "../elsewhere")
		s.rename("crosses", "../second/crosses")
		s.rename("../single", "../single.bad")
		nas.wantCopies(t, "")
		check.Equal(t, "the other copies", nas.read("../second/f")+nas.read("../second/crosses")+nas.read("../single")+nas.read("../single.bad"), "3")
	})
}

func TestARenamedDirectoryStaysPrivate(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("closed/f", "x")
		hosttest.Chmod(t, filepath.Join(s.source, "closed"), 0o700)
		nas := s.start("nas", "receive DIR --group g")
		s.start("p", "publish SRC --stay --group g")
		time.Sleep(followTime)
		s.rename("closed", "renamed")
		time.Sleep(followTime)
		hosttest.WantModes(t, nas.path("../@g/run"), map[string]string{"renamed": "drwx------"})
		check.Equal(t, "the old and the new copy", nas.read("../@g/run/closed/f")+","+nas.read("../@g/run/renamed/f"), ",x")
	})
}

func TestNewNamesAreReportedOnce(t *testing.T) {
	playPublish(t, 1, func(t *testing.T, s *publishScene) {
		s.write("a.jpg", "old")
		s.write("2026/c.jpg", "old")
		p := s.start("p", "publish SRC --stay")
		time.Sleep(followTime)
		s.rename("2026", "2025")
		for _, step := range []struct {
			name  string
			lines int
		}{{"a.jpg", 0}, {".swap", 0}, {"b.jpg~", 0}, {"2027/d.jpg", 1}, {"e.jpg", 1}} {
			s.write(step.name, "new")
			touch := time.Now() // The clock of the file system may not have moved.
			check.NoError(t, os.Chtimes(s.source, touch, touch))
			time.Sleep(followTime)
			check.Equal(t, "the warnings after "+step.name, strings.Count(p.output.String(), "is new and will not be sent"), step.lines)
		}
	})
}
