//go:build long && unix

package releases

import (
	"database/sql"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

// The release shrinks a box by editing its pages, and does not know the pointer maps of a converted one.
func TestTheReleaseDoesNotShrinkAConvertedBox(t *testing.T) {
	withRelease(t, func(m *mesh, old string) {
		t := m.T
		path := filepath.Join(m.dir, "ann.db")
		size := func() int64 { return check.Must(os.Stat(path)).Size() }
		addFreePages := func() {
			check.NoError(t, sqlitefile.Exec(path, "CREATE TABLE junk AS SELECT zeroblob(3000000); DROP TABLE junk"))
		}
		shrink := func() {
			check.NoError(t, boxfile.Use(t.Context(), path, func(f *boxfile.File) error { return f.Compact(t.Context()) }))
			check.Equal(t, "the box has shrunk", size() < 1<<20, true)
		}
		m.start(old, "post", "@print", "queued", "--box=ann.db", "--wait=1ms").Finish(fields{"state": "waiting"})
		addFreePages()
		shrink()
		addFreePages()
		before := size()
		m.start(old, "post", "@print", "fallback", "--box=ann.db", "--wait=2s").Finish(fields{"state": "waiting"})
		check.Equal(t, "the size after a run of the release", size(), before)
		shrink()

		bob := m.join(current, "inbox", "--service=print", "--box=bob.db")
		m.start(old, "post", "@print", "last", "--box=ann.db", wait).Finish(fields{"state": "done"})
		for _, want := range []string{"queued", "fallback", "last"} {
			check.Equal(t, "the next letter", bob.Expect(fields{"type": "LETTER"})["text"], any(want))
		}
		db := check.Must(sql.Open("sqlite", path))
		defer db.Close()
		var finding string
		check.NoError(t, db.QueryRow("PRAGMA integrity_check").Scan(&finding))
		check.Equal(t, "the integrity check", finding, "ok")
	})
}
