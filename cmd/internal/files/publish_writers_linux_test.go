package files

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestOnlyAStandingOfferWaitsForAStableFile(t *testing.T) {
	for _, c := range []struct {
		opt           publishOptions
		quiet         time.Duration
		checksWriters bool
	}{
		{publishOptions{Expect: []string{"lamp"}}, -1, false},
		{publishOptions{Stay: true}, time.Second, false},
		{publishOptions{Stay: true, Expect: []string{"lamp"}}, time.Second, true},
		{publishOptions{Stay: true, Role: "sensor"}, time.Second, true},
	} {
		got := (&publishJob{publishOptions: c.opt}).contentOptions()
		if checksWriters := hooks.Of(&got).IsIncomplete != nil; got.Quiet != c.quiet || checksWriters != c.checksWriters {
			t.Errorf("%+v: waits for %v, and checks writers: %v", c.opt, got.Quiet, checksWriters)
		}
	}
}

func TestWritersAreFoundAndReportedOnce(t *testing.T) {
	path, namesake, link := filepath.Join(t.TempDir(), "fw.bin"), filepath.Join(t.TempDir(), "fw.bin"), filepath.Join(t.TempDir(), "latest")
	hosttest.WriteFile(t, path, "half")
	hosttest.WriteFile(t, namesake, "whole")
	if err := os.Symlink(path, link); err != nil {
		t.Fatal(err)
	}
	open := func(path string, mode int) *os.File {
		f, err := os.OpenFile(path, mode, 0)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = f.Close() })
		return f
	}
	open(namesake, os.O_RDONLY)
	writer := open(path, os.O_WRONLY)
	var notes strings.Builder
	w := &writers{notes: &notes, reported: map[string]string{}}
	for range 2 {
		if !w.isWriting(link) {
			t.Error("the writer was not found")
		}
	}
	if w.isWriting(namesake) {
		t.Error("a reader, or the writer of another file, counts")
	}
	if got := strings.Count(notes.String(), fmt.Sprintf("because process %d (", os.Getpid())); got != 1 {
		t.Errorf("the notes are %q", notes.String())
	}
	_ = writer.Close()
	if w.isWriting(link) {
		t.Error("a closed file still counts")
	}
}
