package disk

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStampOfADirectoryFollowsItsFiles(t *testing.T) {
	dir := t.TempDir()
	stamp := func() string {
		s, err := ChangeStamp(dir)
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	before := stamp()
	for _, content := range []string{"new", "longer"} {
		if err := os.WriteFile(filepath.Join(dir, "key"), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		after := stamp()
		if after == before {
			t.Errorf("the stamp is unchanged after writing %q", content)
		}
		if again := stamp(); again != after {
			t.Errorf("the stamp changes from %q to %q without a write", after, again)
		}
		before = after
	}
}
