package tempdir

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

func TestRemoveAllRemovesOnlyWhatIsListed(t *testing.T) {
	t.Cleanup(func() { process = list{} })
	parent := t.TempDir()
	var dirs [3]string
	for i := range dirs {
		var err error
		if dirs[i], err = Make(parent, "dir-"); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(dirs[i], "file"), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	Keep(dirs[0])
	if err := Remove(dirs[1]); err != nil {
		t.Fatal(err)
	}
	if len(process.paths) != 1 {
		t.Errorf("listed: %v, want only %s", process.paths, dirs[2])
	}

	RemoveAll()
	if _, err := Make(parent, "late-"); !errors.Is(err, errExiting) {
		t.Errorf("Make after RemoveAll: %v, want %v", err, errExiting)
	}
	left, err := os.ReadDir(parent)
	if err != nil {
		t.Fatal(err)
	}
	if len(left) != 1 || left[0].Name() != filepath.Base(dirs[0]) {
		t.Errorf("left: %v, want only %s", left, dirs[0])
	}
}
