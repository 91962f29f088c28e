package publish

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/hooks"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestOnlyAStandingOfferWaitsForAStableFile(t *testing.T) {
	for _, c := range []struct {
		opt           Options
		quiet         time.Duration
		checksWriters bool
	}{
		{Options{Expect: []string{"lamp"}}, -1, false},
		{Options{Stay: true}, time.Second, false},
		{Options{Stay: true, Expect: []string{"lamp"}}, time.Second, true},
		{Options{Stay: true, Role: "sensor"}, time.Second, true},
	} {
		got := (&Job{Options: c.opt}).contentOptions(nil)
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
	// The child of another test may hold the descriptor between its fork and exec.
	check.Eventually(t, "a closed file no longer counts", func() bool { return !w.isWriting(link) })
}

func TestAWriterThatProcDoesNotShowIsFound(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fw.bin")
	hosttest.WriteFile(t, path, "half")
	if _, err := hasWriter(path); err != nil {
		t.Skip(err)
	}
	// A mapping keeps the file open without a descriptor.
	file := check.Must(os.OpenFile(path, os.O_RDWR, 0))
	mapping := check.Must(syscall.Mmap(int(file.Fd()), 0, 4, syscall.PROT_WRITE, syscall.MAP_SHARED))
	check.NoError(t, file.Close())
	var notes strings.Builder
	w := &writers{notes: &notes, reported: map[string]string{}}
	for range 2 {
		check.Equal(t, "whether the mapped file is being written", w.isWriting(path), true)
	}
	check.NoError(t, syscall.Munmap(mapping))
	check.Eventually(t, "the file is complete", func() bool { return !w.isWriting(path) })
	check.Equal(t, "the notes", notes.String(), "zyre: waiting to publish "+path+", because another process has it open for writing\n")
}

func TestAWriterIsFoundInProcIfThereIsNoLease(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fw.bin")
	check.NoError(t, syscall.Mkfifo(path, 0o600)) // only regular files have leases
	writer := check.Must(os.OpenFile(path, os.O_RDWR, 0))
	defer writer.Close()
	var notes strings.Builder
	w := &writers{notes: &notes, reported: map[string]string{}}
	check.Equal(t, "whether the file is being written", w.isWriting(path), true)
	check.Equal(t, "whether there was a warning", w.hasWarned, false)
}

func TestNotKnowingTheWritersIsReportedOnce(t *testing.T) {
	const path = "/dev/null" // only regular files have leases
	var notes strings.Builder
	w := &writers{notes: &notes, reported: map[string]string{}, searched: time.Now().Add(time.Hour)}
	for range 2 {
		check.Equal(t, "whether the file is being written", w.isWriting(path), false)
	}
	check.Equal(t, "the number of warnings", strings.Count(notes.String(), "and then rename it"), 1)
}

func TestABrokenLeaseHarmsNeitherSide(t *testing.T) {
	path := filepath.Join(t.TempDir(), "fw.bin")
	hosttest.WriteFile(t, path, "old")
	var isDone atomic.Bool
	var checker sync.WaitGroup
	defer checker.Wait()
	defer isDone.Store(true)
	checker.Go(func() {
		for !isDone.Load() {
			_, _ = hasWriter(path)
		}
	})
	for range 200 {
		check.NoError(t, os.WriteFile(path, []byte("new"), 0))
	}
	check.NoError(t, syscall.Kill(os.Getpid(), syscall.SIGIO)) // in case no write has met a lease
}
