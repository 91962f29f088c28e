package dirstore

import (
	"errors"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

func TestAFileIsNotConfirmedUnlessItsDirectoriesAreFlushed(t *testing.T) {
	s := open(t, scanOnceConfig(t.TempDir()))
	// A directory that is opened with O_PATH supports renames and can be closed, but cannot be flushed.
	top, err := os.OpenFile(s.cfg.Dir, unix.O_PATH, 0)
	if err != nil {
		t.Fatal(err)
	}
	names := []string{"file", "new/sub/file"}
	g := newTestGroup(t, s)
	for _, name := range names {
		g.add(t.Context(), name, nil)
	}
	s.commits.next.dir(".").file = top
	s.commits.flushing.Unlock()
	g.commits.Wait()
	for _, name := range names {
		result, _ := g.results.Load(name)
		if err, _ := result.(error); !errors.Is(err, unix.EBADF) {
			t.Errorf("%s: Commit returns %v, want the error of the flush", name, err)
		}
	}
}
