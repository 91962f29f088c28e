package sqlitefile

import (
	"os"
	"path/filepath"
	"testing"
)

func TestTempStore(t *testing.T) {
	dir := t.TempDir()
	for temp, want := range map[string]string{dir: "temp_store(DEFAULT)", filepath.Join(dir, "none"): "temp_store(MEMORY)"} {
		t.Setenv("TMPDIR", temp)
		t.Setenv("TMP", temp) // for Windows
		if got := tempStore(); got != want {
			t.Errorf("%s: %s, want %s", temp, got, want)
		}
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}
