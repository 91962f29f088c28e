//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// compactTwice returns what the box has logged.
func compactTwice(t *testing.T, path string) string {
	t.Helper()
	var log strings.Builder
	check.NoError(t, boxfile.Use(t.Context(), path, func(f *boxfile.File) error {
		f.Log = slog.New(slog.NewTextHandler(&log, nil))
		check.NoError(t, f.Compact(t.Context()))
		return f.Compact(t.Context())
	}))
	return log.String()
}

func TestACrashDuringAConversionLosesNothing(t *testing.T) {
	long.Only(t)
	if *useTmpfs {
		t.Skip("needs the simulated disk")
	}
	for _, journal := range []string{"WAL", "DELETE"} {
		disk := newSmallDisk(t, 8<<20)
		tables := boxfile.WriteSample(t, disk.boxPath(), journal)
		crashes := crashesOf(t, disk, 149, func(f *boxfile.File) error { return f.Compact(t.Context()) })
		converted := 0
		for _, path := range crashes {
			if boxfile.WantSample(t, path, tables) {
				converted++
			}
			compactTwice(t, path)
			if size := check.Must(os.Stat(path)).Size(); !boxfile.WantSample(t, path, tables) || size > 700<<10 {
				t.Errorf("%s: the next run leaves %d bytes", journal, size)
			}
		}
		t.Logf("%s: %d crashes, %d of them after the commit", journal, len(crashes), converted)
		if converted == 0 || converted == len(crashes) {
			t.Errorf("%s: the crashes do not span the commit", journal)
		}
	}
}

func TestAConversionWaitsForRoom(t *testing.T) {
	long.Only(t)
	for _, journal := range []string{"WAL", "DELETE"} {
		disk := newSmallDisk(t, 4<<20)
		tables := boxfile.WriteSample(t, disk.boxPath(), journal)
		isConverted := false
		for free := int64(64 << 10); !isConverted; free += 64 << 10 {
			check.NoError(t, os.RemoveAll(filepath.Join(disk.dir, "other")))
			disk.leave(t, free)
			warnings := strings.Count(compactTwice(t, disk.boxPath()), "missing_bytes=")
			isConverted = boxfile.WantSample(t, disk.boxPath(), tables)
			// The sample uses about 600 KiB, and its reserve is 640 KiB.
			if isConverted != (warnings == 0) || warnings > 1 || isConverted && free < 1200<<10 || free > 1500<<10 {
				t.Fatalf("%s, with %d bytes free: converted: %t, with %d warnings", journal, free, isConverted, warnings)
			}
		}
		check.Equal(t, "writes that failed", disk.refused.Load(), 0)
	}
}

func TestADiskThatFillsDuringAConversionLosesNothing(t *testing.T) {
	long.Only(t)
	if *useTmpfs {
		t.Skip("needs the simulated disk")
	}
	for _, journal := range []string{"WAL", "DELETE"} {
		disk := newSmallDisk(t, 4<<20)
		tables := boxfile.WriteSample(t, disk.boxPath(), journal)
		writes := 0
		beforeWrite.Store(new(func() {
			if writes++; writes == 500 {
				disk.leave(t, 0)
			}
		}))
		err := boxfile.Use(t.Context(), disk.boxPath(), func(f *boxfile.File) error { return f.Compact(t.Context()) })
		beforeWrite.Store(nil)
		if !boxfile.Full(err) || boxfile.WantSample(t, disk.boxPath(), tables) {
			t.Errorf("%s: got %v, want a full disk and no conversion", journal, err)
		}
		check.NoError(t, os.Remove(filepath.Join(disk.dir, "other")))
		compactTwice(t, disk.boxPath())
		check.Equal(t, "converted once there is room", boxfile.WantSample(t, disk.boxPath(), tables), true)
	}
}
