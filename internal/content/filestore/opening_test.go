//go:build unix

package filestore

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

const (
	closedCopy, openCopy = "-rw-------", "-rw-r--r--"
	closedDir, openedDir = "drwx------", "drwxr-xr-x"
)

// An openingLab is a store with the private directory d, which contains the readable, empty copies a, b and sub/c.
type openingLab struct {
	*testing.T
	s     *Store
	dir   string
	terms fileguard.Terms
}

func newOpeningLab(t *testing.T) *openingLab {
	withUmask(t, 0o022)
	l := &openingLab{T: t, dir: t.TempDir()}
	l.s = open(t, preserving(l.dir))
	l.terms = fileguard.Terms{Owner: "ann", MayBeSecret: func(name string) bool { return !strings.HasSuffix(name, "mine") }}
	deliverAs(t, l.s, "ann", "d/a", "700/644")
	deliverAs(t, l.s, "ann", "d/b", "700/644")
	deliverAs(t, l.s, "ann", "d/sub/c", "700/755/644")
	return l
}

func (l *openingLab) chmod(name, modes string) {
	e := announced(name, nil)
	e.Modes = modes
	check.NoError(l, l.s.SetModes(l.Context(), e, l.terms))
}

// update replaces a copy. meanwhile runs after the guard has seen the old one.
func (l *openingLab) update(name, modes string, meanwhile func()) {
	check.NoError(l, l.tryUpdate(name, modes, meanwhile))
}

func (l *openingLab) tryUpdate(name, modes string, meanwhile func()) error {
	e := announced(name, []byte("new"))
	e.Modes = modes
	p := check.Must(l.s.CreateWith(e, l.terms))
	check.Must(p.WriteAt([]byte("new"), 0))
	terms := l.terms
	terms.Guard = func(filemq.SHA256, bool) error { meanwhile(); return nil }
	_, err := p.CommitWith(l.Context(), e, terms)
	return err
}

func (l *openingLab) want(modes map[string]string) {
	l.Helper()
	hosttest.WantModes(l.T, l.dir, modes)
}

func TestCopiesAreClosedUntilTheyAreAnnouncedInTheOpenDirectory(t *testing.T) {
	l := newOpeningLab(t)
	write(t, l.dir, "d/mine", "")
	hosttest.Chmod(t, filepath.Join(l.dir, "d/mine"), 0o644)
	l.chmod("d/a", "755/644")
	l.want(map[string]string{"d": openedDir, "d/a": openCopy, "d/b": closedCopy, "d/sub/c": closedCopy, "d/mine": openCopy})
	l.chmod("d/sub/c", "755/755/644")
	l.want(map[string]string{"d/a": openCopy, "d/b": closedCopy, "d/sub/c": openCopy})

	l.update("d/b", "700/644", func() {}) // It was announced before the others.
	l.want(map[string]string{"d": closedDir})
	l.chmod("d/a", "755/644")
	l.want(map[string]string{"d": openedDir, "d/a": openCopy, "d/b": closedCopy, "d/sub/c": openCopy})
}

func TestAnOpeningTakesNothingFromThoseWhoHadAccess(t *testing.T) {
	l := newOpeningLab(t)
	l.chmod("d/a", "750/644")
	l.want(map[string]string{"d/b": "-rw----r--"})
	l.chmod("d/b", "750/644")
	l.chmod("d/a", "755/644")
	l.want(map[string]string{"d": openedDir, "d/b": "-rw-r-----"})
}

func TestEachStepOfAnOpeningClosesTheCopies(t *testing.T) {
	l := newOpeningLab(t)
	l.chmod("d/a", "750/644")
	l.chmod("d/a", "755/644")
	l.want(map[string]string{"d": openedDir, "d/b": closedCopy})
}

func TestClosingACopyDoesNotFailItsUpdate(t *testing.T) {
	l := newOpeningLab(t)
	l.update("d/b", "755/644", func() { l.chmod("d/a", "755/644") })
	l.want(map[string]string{"d": openedDir, "d/b": openCopy})
}

func TestClosingACopyDoesNotHideAnEdit(t *testing.T) {
	l := newOpeningLab(t)
	err := l.tryUpdate("d/b", "755/644", func() {
		check.NoError(t, os.WriteFile(filepath.Join(l.dir, "d/b"), []byte("edited"), 0))
		l.chmod("d/a", "755/644")
	})
	check.Equal(t, "the update is refused", errors.Is(err, filemq.ErrChanged), true)
}

func TestAnEditedCopyOpensOnlyAsFarAsItsSource(t *testing.T) {
	l := newOpeningLab(t)
	for _, name := range []string{"d/b", "d/sub/c"} {
		check.NoError(t, os.WriteFile(filepath.Join(l.dir, name), []byte("edited"), 0))
	}
	l.chmod("d/sub/c", "755/755/640")
	l.chmod("d/a", "755/644")
	l.want(map[string]string{"d/b": closedCopy, "d/sub/c": "-rw-r-----"})
	l.chmod("d/b", "755/751")
	l.want(map[string]string{"d/b": "-rw-r-----"})
}

func TestADirectoryWaitsForACopyWithHardLinks(t *testing.T) {
	for name, end := range map[string]func(*openingLab){
		"confirmed":  func(l *openingLab) { l.chmod("d/b", "755/644") },
		"restricted": func(l *openingLab) { l.chmod("d/b", "755/600") },
		"replaced":   func(l *openingLab) { l.update("d/b", "755/644", func() {}) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newOpeningLab(t)
			check.NoError(t, os.Link(filepath.Join(l.dir, "d/b"), filepath.Join(l.dir, "snapshot")))
			l.chmod("d/a", "755/644")
			l.want(map[string]string{"d": closedDir})
			end(l)
			l.want(map[string]string{"d": openedDir, "snapshot": openCopy})
		})
	}
}

func TestAChangeOfModeDoesNotFollowALinkThatReplacesTheFile(t *testing.T) {
	for _, link := range []func(string, string) error{os.Symlink, os.Link} {
		l := newOpeningLab(t)
		t.Chdir(filepath.Join(l.dir, "d"))
		seen := check.Must(os.Lstat("a"))
		check.NoError(t, errors.Join(os.Rename("a", "moved"), link("b", "a")))
		l.s.names.Lock()
		l.s.change("d/a", seen, disk.Copy{Source: disk.Access{Mode: 0o666, Group: disk.AnyGroup}})
		l.s.names.Unlock()
		l.want(map[string]string{"d/b": openCopy})
	}
}

// A query and a subscription both bring the new mode.
func TestConcurrentChangesOfModeSeparateACopyOnce(t *testing.T) {
	l := newOpeningLab(t)
	check.NoError(t, os.Link(filepath.Join(l.dir, "d/b"), filepath.Join(l.dir, "snapshot")))
	var changes sync.WaitGroup
	for range 8 {
		changes.Go(func() { l.chmod("d/b", "755/600") })
	}
	changes.Wait()
	l.chmod("d/missing", "755/600")
	l.want(map[string]string{"d/b": closedCopy, "snapshot": openCopy})
}

func TestAQueryRepeatsAChangeOfModeThatHasFailed(t *testing.T) {
	l := newOpeningLab(t)
	check.NoError(t, os.Link(filepath.Join(l.dir, "d/b"), filepath.Join(l.dir, "snapshot")))
	e := announced("d/b", nil)
	e.Modes = "700/600"
	l.terms.Run = "second"
	failing := l.terms
	failing.Permit = func() error { return os.ErrPermission }
	for _, isQuery := range []bool{false, true, true} {
		failing.MayBeOutdated = isQuery
		check.Equal(t, "the separation fails", errors.Is(l.s.SetModes(t.Context(), e, failing), os.ErrPermission), true)
	}
	l.terms.MayBeOutdated = true
	l.chmod("d/b", e.Modes)
	l.chmod("d/b", "700/644") // This one is outdated.
	l.want(map[string]string{"d/b": closedCopy, "snapshot": openCopy})
}
