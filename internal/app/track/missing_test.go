package track

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
	"github.com/zyremesh/go-zyre/internal/testing/testfiles"
)

func TestTrackListsFailedFiles(t *testing.T) {
	opt := Mirror{Source: t.TempDir(), Dest: t.TempDir()}
	for _, name := range []string{"sub/full", "later", "on its way", ".hidden", "x.ln"} {
		testfiles.Write(t, filepath.Join(opt.Source, name), "text")
	}
	var failed failedCopies
	for _, name := range []string{"sub/full", "later", "removed"} {
		failed.note(&filemq.Event{Kind: filemq.Failed, Entry: filemq.Entry{Path: name}})
	}
	failed.note(&filemq.Event{Kind: filemq.Delivered, Entry: filemq.Entry{Path: "later"}})
	empty := memstore.New(memstore.Options{})
	err := opt.missing(t.Context(), &failed, empty, empty)
	if err == nil || !strings.HasPrefix(err.Error(), "could not copy 1 file to "+opt.Dest+": sub/full;") {
		t.Errorf("got %v", err)
	}
}
