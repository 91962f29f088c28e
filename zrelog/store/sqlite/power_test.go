package sqlite

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

func TestOnlyTheCollectorSetsALogOfZerosAside(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log.db")
	zeros := strings.Repeat("\x00", 8192)
	for _, aside := range []string{".damaged", ".damaged-latest"} {
		hosttest.WriteFile(t, path, zeros)
		for _, o := range []Options{{ReadOnly: true}, {Existing: true}} {
			if _, err := Open(t.Context(), path, o); !errors.Is(err, store.ErrForeign) {
				t.Errorf("with %+v: %v", o, err)
			}
		}
		var log strings.Builder
		s, err := Open(t.Context(), path, Options{Logger: slog.New(slog.NewTextHandler(&log, nil))})
		if err != nil {
			t.Fatal(err)
		}
		if err := s.Close(); err != nil || !strings.Contains(log.String(), "log.db"+aside) {
			t.Errorf("the log contains %q; error %v", &log, err)
		}
		hosttest.AwaitFile(t, path+aside, zeros)
	}
}

func TestALogWithAZeroTailIsSetAside(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log.db")
	openAndClose := func() {
		s, err := Open(t.Context(), path, Options{})
		if err == nil {
			err = s.Close()
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	openAndClose()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	clear(data[512:])
	hosttest.WriteFile(t, path, string(data))
	openAndClose()
	hosttest.AwaitFile(t, path+".damaged", string(data))
}
