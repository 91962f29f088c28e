package disk

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// inBothDirs runs a test in a new working directory, once with paths and once below a root.
func inBothDirs(t *testing.T, test func(t *testing.T, dir Dir)) {
	t.Run("paths", func(t *testing.T) {
		t.Chdir(t.TempDir())
		test(t, OS)
	})
	t.Run("root", func(t *testing.T) {
		t.Chdir(t.TempDir())
		root := check.Must(os.OpenRoot("."))
		defer root.Close()
		test(t, root)
	})
}

// listing describes the regular files in a directory as NAME=CONTENT.
func listing(dir string) (all string) {
	for _, entry := range check.Must(os.ReadDir(dir)) {
		if entry.Type().IsRegular() {
			all += fmt.Sprintf("%s=%s ", entry.Name(), check.Must(os.ReadFile(filepath.Join(dir, entry.Name()))))
		}
	}
	return all
}

func writing(text string, result error) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := io.WriteString(w, text)
		return errors.Join(err, result)
	}
}

func TestReplaceLeavesOneCompleteFile(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		hosttest.WriteFile(t, "state.new", "left by a crash")
		check.NoError(t, Replace(dir, "state", 0o600, writing("first", nil)))
		check.Equal(t, "after a crash", listing("."), "state=first ")
		err := Replace(dir, "state", 0o600, writing("half", io.ErrShortWrite))
		check.Equal(t, "the error is returned", errors.Is(err, io.ErrShortWrite), true)
		check.Equal(t, "after an error", listing("."), "state=first ")
	})
}

func TestReplaceKeepsALinkAndTheMode(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		link(t, "data/state", "state")
		hosttest.WriteFile(t, "data/state", "old")
		hosttest.Chmod(t, "data/state", 0o640)
		mode := check.Must(os.Stat("data/state")).Mode() // Windows has no Unix modes
		check.NoError(t, Replace(dir, "state", 0o600, writing("new", nil)))
		check.Equal(t, "files", listing(".")+listing("data"), "state=new ")
		check.Equal(t, "mode", check.Must(os.Stat("data/state")).Mode(), mode)
	})
}

func TestSetAsideKeepsTheFirstAndTheLatestCopy(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		for i, companion := range []string{"db-wal", "db-journal", "db-shm"} {
			hosttest.WriteFile(t, "db", fmt.Sprint(i))
			hosttest.WriteFile(t, companion, fmt.Sprint(i))
			aside := check.Must(SetAside(dir, "db"))
			check.Equal(t, "content of "+aside, string(check.Must(os.ReadFile(aside))), fmt.Sprint(i))
		}
		check.Equal(t, "files", listing("."), "db.damaged=0 db.damaged-latest=2 db.damaged-latest-shm=2 db.damaged-wal=0 ")
	})
}

func TestSetAsideCompletesAnInterruptedCopy(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		hosttest.WriteFile(t, "db", "pages")
		hosttest.WriteFile(t, "db.damaged-wal", "commits")
		check.Must(SetAside(dir, "db"))
		check.Equal(t, "files", listing("."), "db.damaged=pages db.damaged-wal=commits ")
	})
}

func TestCopiesAreKeptNextToTheTargetOfALink(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		link(t, "data/db", "db")
		hosttest.WriteFile(t, "data/db", "a")
		hosttest.WriteFile(t, "data/db-wal", "b")
		check.Must(CopyAside(dir, "db"))
		check.Equal(t, "after copying", listing("data"), "db=a db-wal=b db.damaged=a ")
		check.Must(SetAside(dir, "db"))
		check.Equal(t, "after renaming", listing("data"), "db.damaged=a db.damaged-latest=a db.damaged-latest-wal=b ")
		check.Equal(t, "link", check.Must(os.Readlink("db")), "data/db")
	})
}

// Whoever owns the directory can create these links, and another user may run the program.
func TestACopyFollowsNoLinkAtAnotherName(t *testing.T) {
	inBothDirs(t, func(t *testing.T, dir Dir) {
		link(t, "other/private", "state-wal")
		link(t, "other/victim", "state.damaged-journal")
		hosttest.WriteFile(t, "other/private", "secret")
		hosttest.WriteFile(t, "state-journal", "planted")
		hosttest.WriteFile(t, "state", "damaged")
		check.Must(CopyAside(dir, "state"))
		check.Equal(t, "the directory", listing("."), "state=damaged state-journal=planted state.damaged=damaged ")
		check.Equal(t, "the other directory", listing("other"), "private=secret ")
	})
}
