package secrets

import (
	"os"
	"testing"

	_ "modernc.org/sqlite" // registers the driver

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestLetterBoxesAreRecognizedAnywhere(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, name := range []string{"orders", "publish-3.db"} {
		box, err := boxfile.Open(t.Context(), name, func(error) {})
		if err != nil {
			t.Fatal(err)
		}
		wantSecret(t, Set{}, true, name, name+"-wal", name+"-shm")
		if err := box.Close(); err != nil {
			t.Fatal(err)
		}
		wantSecret(t, Set{}, true, name)
	}

	data, err := os.ReadFile("orders")
	if err != nil {
		t.Fatal(err)
	}
	hosttest.WriteFile(t, "copy-wal", string(data))
	wantSecret(t, Set{}, true, "copy-wal")
	copy(data[idOffset:], "ZLOG")
	hosttest.WriteFile(t, "log.db", string(data))
	writeAll(t, "log.db-wal", "letters.db", "sea-wal")
	wantSecret(t, Set{}, false, "log.db", "log.db-wal", "letters.db", "sea-wal")
}
