package filestore

import (
	"crypto/sha256"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// The test reads the journal without a Store, whose scan would hide lost records. See
// testdata/README.md.
func TestReleasedJournal(t *testing.T) {
	data, err := os.ReadFile("testdata/v1.journal")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{".filemq/journal": {Data: data}}); err != nil {
		t.Fatal(err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	entries := map[string]filemq.Entry{}
	j, err := openJournal(root, slog.New(slog.DiscardHandler), func(r *record) {
		entries[r.entry.Path] = r.entry
	})
	if err != nil {
		t.Fatal(err)
	}
	defer j.close(nil)
	kept := entries["sub/kept.txt"]
	modified := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	if kept.Size != 4 || kept.SHA256 != sha256.Sum256([]byte("kept")) || !kept.ModTime.Equal(modified) {
		t.Errorf("sub/kept.txt: %+v", kept)
	}
	if len(entries) != 2 || !entries["gone.txt"].Deleted {
		t.Errorf("want one file and one deletion: %+v", entries)
	}
}

func TestReleasedPartialFileResumes(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, partDirName), os.DirFS("testdata/v1.part")); err != nil {
		t.Fatal(err)
	}
	data := []byte(strings.Repeat("0123456789", 10))
	want := filemq.Entry{Path: "digits", Size: 100, SHA256: sha256.Sum256(data)}
	p, err := open(t, scanOnceConfig(dir)).Create(t.Context(), want)
	if err != nil {
		t.Fatal(err)
	}
	for _, gap := range []filemq.Span{{Start: 20, End: 50}, {Start: 70, End: 100}} {
		if _, err := p.WriteAt(data[gap.Start:gap.End], gap.Start); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := p.Commit(t.Context(), want); err != nil {
		t.Error(err)
	}
}
