package appendfile

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestLinesAreSplitAtZeros(t *testing.T) {
	for text, want := range map[string][]string{
		"":                    nil,
		"\ufeffa\r\n \n\nb":   {"a\r\n", "b"},
		"a\n\x00\x00":         {"a\n", "\x00\x00"},
		"a\x00\x00b\x00\nc\n": {"a", "\x00\x00", "b", "\x00", "c\n"},
	} {
		var got []string
		for line := range Lines([]byte(text)) {
			got = append(got, string(line))
		}
		if !slices.Equal(got, want) {
			t.Errorf("the lines of %q are %q, want %q", text, got, want)
		}
	}
}

func TestAppendEndsATornLine(t *testing.T) {
	for old, want := range map[string]string{"": "b\n", "a\n": "a\nb\n", "a": "a\nb\n", "a\n\x00": "a\n\x00\nb\n"} {
		path := filepath.Join(t.TempDir(), "log")
		check.NoError(t, os.WriteFile(path, []byte(old), 0o600))
		check.NoError(t, Append(path, 0, []byte("b\n")))
		check.Equal(t, "the file", string(check.Must(os.ReadFile(path))), want)
	}
}

func TestAppendCreatesAFileOnlyOnRequest(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	if err := Append(path, 0, []byte("a\n")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("got %v, want ErrNotExist", err)
	}
	check.NoError(t, Append(path, os.O_CREATE, []byte("b\n")))
	check.Equal(t, "the file", string(check.Must(os.ReadFile(path))), "b\n")
}

func TestSyncAfterFlushesOncePerDelayAndKeepsItsError(t *testing.T) {
	file := check.Must(os.Create(filepath.Join(t.TempDir(), "log")))
	defer file.Close()
	synctest.Test(t, func(t *testing.T) {
		w := NewWriter(file)
		var flushes atomic.Int32
		errDisk := errors.New("disk error")
		w.flush = func(*os.File) error {
			if flushes.Add(1) == 2 {
				return errDisk
			}
			return nil
		}
		add := func() error { return errors.Join(w.Append([]byte("a\n")), w.SyncAfter(time.Second)) }
		flushesAfter := func(delay time.Duration) int32 {
			<-time.After(delay)
			synctest.Wait()
			return flushes.Load()
		}
		check.NoError(t, errors.Join(add(), add()))
		check.Equal(t, "flushes before the delay", flushesAfter(time.Second-1), 0)
		check.Equal(t, "flushes after the delay", flushesAfter(1), 1)
		check.Equal(t, "flushes while idle", flushesAfter(time.Hour), 1)
		check.NoError(t, add())
		check.Equal(t, "flushes after another line", flushesAfter(time.Second), 2)
		check.Equal(t, "the next line reports the failure", errors.Is(add(), errDisk), true)
		check.Equal(t, "Sync reports the failure", errors.Is(w.Sync(), errDisk), true)
	})
}
