package fileguard_test

import (
	"errors"
	"testing"

	"github.com/zyremesh/go-zyre/internal/content/verdict"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestASenderCannotPlantTheSideFilesOfAStore(t *testing.T) {
	for command, setup := range setups {
		r, _ := arrange(t, setup,
			entry{name: "box.db", content: "mine"}, entry{name: "box.db.lock", content: "1"}, entry{name: "box.db-shm", content: "sent"},
			entry{name: "copy.db", content: "a", owner: "me", delivered: "a"}, entry{name: "copy.db.lock", content: "1"},
			entry{name: "trip", content: "mine"}, entry{name: "Gemfile", content: "mine"}, entry{name: "Gemfile.lock", content: "GEM"})
		for name, isRefused := range map[string]bool{
			"box.db-wal": true, "box.db-WAL": true, "box.db-journal": true, "box.db.record": true, "box.db.record.new": true, "box.db.recovering/box.db": true,
			"a/new.db-Page.token": true, "Gemfile.new": false, "trip.record": false,
			"box.db-shm": false, "box.db.txt": false, "other.db-wal": false, "copy.db-wal": false, "trip-journal": false, "-wal": false,
		} {
			err := r.CheckSideFile(t.Context(), name, sum("sent"))
			check.Equal(t, command+" refuses "+name+" for good", errors.Is(err, verdict.ErrFinal), isRefused)
		}
	}
}
