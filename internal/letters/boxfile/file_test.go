package boxfile

import (
	"path/filepath"
	"sync"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zre"
)

func TestMain(m *testing.M) { hosttest.Main(m) }

// Only a power cut would reveal an unflushed commit, so the test checks SQLite's settings instead.
func TestCommitsAreFlushed(t *testing.T) {
	f, err := Open(t.Context(), filepath.Join(t.TempDir(), "box.db"), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for pragma, want := range map[string]int{"synchronous": 3, "fullfsync": 1} {
		var got int
		if err := f.write.QueryRow("PRAGMA " + pragma).Scan(&got); err != nil || got != want {
			t.Errorf("%s is %d (%v), want %d", pragma, got, err, want)
		}
	}
}

func TestConcurrentCreationOfOneFile(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "box.db")
	ids := make([]zre.ID, 16)
	var all sync.WaitGroup
	for i := range ids {
		all.Go(func() {
			err := Use(t.Context(), path, func(f *File) (err error) {
				ids[i], err = f.NodeID(zre.ID{byte(i + 1)})
				return err
			})
			if err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	for _, id := range ids {
		if id != ids[0] {
			t.Errorf("the box has the IDs %v and %v", ids[0], id)
		}
	}
}
