package filestore

import (
	"errors"
	"io/fs"
	"testing"
	"time"
)

func TestSpellings(t *testing.T) {
	cfg := quick(t.TempDir())
	write(t, cfg.Dir, "Dir/Été", "text")
	s := spellings{store: open(t, cfg)}
	if got := s.actual("dIR/éTÉ/new"); got != "Dir/Été/new" {
		t.Errorf("actual: %q", got)
	}
	if !s.exact("Dir/Été") || s.exact("dir/Été") || s.exact("Dir/été") || s.differs("Dir/Été") {
		t.Error("only one spelling is exact")
	}
}

func TestTheOldSpellingIsDeletedFirst(t *testing.T) {
	now := time.Now()
	later := now.Add(time.Second)
	there := fileState{stamp: stamp{mtime: 1}}
	l := scanner{pending: map[string]pendingFile{
		"dir/a": {at: missing, due: later},
		"Dir/a": {at: there, due: now},
		"Dir/b": {at: there, due: now},
	}}
	l.awaitOldSpellings()
	if !l.pending["Dir/a"].due.Equal(later) || !l.pending["Dir/b"].due.Equal(now) || missing.rank(2) >= there.rank(2) {
		t.Errorf("pending: %+v", l.pending)
	}
}

// The lookup of a name ends early only at a directory that does not exist.
func TestANameConflictIsFoundBelowAnUnknownDirectory(t *testing.T) {
	cfg := quick(t.TempDir())
	write(t, cfg.Dir, "known/dir/file", "text")
	write(t, cfg.Dir, "known/file", "text")
	files := open(t, cfg).files
	for name, want := range map[string]error{
		"known/new/x": nil, "known/dir/x": nil, "known/file/x": fs.ErrExist, "known/dir/file/x": fs.ErrExist,
	} {
		if _, err := files.nameConflict(name, func(name string) bool { return name == "known" }); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", name, err, want)
		}
	}
}
