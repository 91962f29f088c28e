package logfile

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/formats"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

func TestRotateLeavesAnOpenLogAlone(t *testing.T) {
	t.Chdir(t.TempDir())
	s, err := sqlite.Open(t.Context(), "mesh.db", sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	canceled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := Rotate(canceled, "mesh.db", "old.db", slog.New(slog.DiscardHandler)); !errors.Is(err, errLogOpen) {
		t.Errorf("got %v, want %v", err, errLogOpen)
	}
	if _, err := os.Stat("mesh.db" + formats.RotateSuffix); err == nil {
		t.Error("the request was left behind")
	}
	s.Close()
	if err := Rotate(canceled, "mesh.db", "old.db", slog.New(slog.DiscardHandler)); err != nil {
		t.Errorf("a closed log was not moved: %v", err)
	}
}
