package fileguard_test

import (
	"context"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/disk/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// guardedPartial asks the guard as a store does, and stores nothing.
type guardedPartial struct{}

func (guardedPartial) Commit(ctx context.Context, is filemq.Entry) (filemq.Entry, error) {
	return filemq.Entry{}, fileguard.From(ctx)(is.SHA256, true)
}

func TestASenderCannotPlantTheSideFilesOfAStore(t *testing.T) {
	allow := func(filemq.SHA256, bool) (filemq.SHA256, error) { return filemq.SHA256{}, nil }
	for command, setup := range setups {
		r, _ := arrange(t, setup,
			entry{name: "box.db", content: "mine"}, entry{name: "box.db.lock", content: "1"}, entry{name: "box.db-shm", content: "sent"},
			entry{name: "copy.db", content: "a", owner: "me", delivered: "a"}, entry{name: "copy.db.lock", content: "1"},
			entry{name: "trip", content: "mine"})
		for name, isRefused := range map[string]bool{
			"box.db-wal": true, "box.db-WAL": true, "box.db-journal": true, "box.db.recovering/box.db": true,
			"box.db-shm": false, "box.db.txt": false, "other.db-wal": false, "copy.db-wal": false, "trip-journal": false, "-wal": false,
		} {
			_, err := r.Commit(t.Context(), guardedPartial{}, filemq.Entry{Path: name, SHA256: sum("sent")}, r.Sender, allow)
			check.Equal(t, command+" refuses "+name, err != nil, isRefused)
		}
	}
}
