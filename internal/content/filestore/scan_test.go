package filestore

import (
	"log/slog"
	"strings"
	"testing"
)

func TestDirectoryRemovedDuringAScanIsNotAnError(t *testing.T) {
	var log strings.Builder
	l := &scanner{s: open(t, quick(t.TempDir())), log: slog.New(slog.NewTextHandler(&log, nil)), lastProblem: map[string]string{}}
	l.walk(t.Context(), "gone", func(name string, _ fileState) { t.Errorf("found %s", name) })
	if log.Len() > 0 {
		t.Errorf("logged %s", &log)
	}
}
