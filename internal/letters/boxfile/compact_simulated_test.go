//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"database/sql"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/disk/sqlitefile"
	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zyretest"
)

func (d *smallDisk) boxPath() string { return filepath.Join(d.dir, "box.db") }

func (d *smallDisk) boxSize() int64 { return check.Must(os.Stat(d.boxPath())).Size() }

// leave makes another program's file take all but some of the free space.
func (d *smallDisk) leave(t *testing.T, free int64) {
	check.NoError(t, os.WriteFile(filepath.Join(d.dir, "other"), make([]byte, d.free()-free), 0o600))
}

func TestABoxShrinksOnANearlyFullDisk(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const count = 10_000
		sensor := newDevice(t, lan, "sensor", 8<<20, nil)
		sensor.Stop()
		boxfile.AddReadings(t, sensor.disk.boxPath(), 1, count, boxfile.Done)
		sensor.disk.leave(t, 128<<10)
		sensor.SetClock(time.Date(2027, 1, 6, 0, 0, 0, 0, time.UTC))
		sensor.start()
		time.Sleep(2 * time.Second)
		if size := sensor.disk.boxSize(); size > 800<<10 || sensor.logged("level=WARN") > 0 {
			t.Errorf("the box has %d bytes, and has logged: %s", size, &sensor.log)
		}
		for _, n := range []int{1, count / 2, count} {
			answer, err := sensor.box.Load().Answer(t.Context(), boxfile.Reading(n))
			if len(answer) > 0 || err != nil {
				t.Errorf("letter %d: %q, %v", n, answer, err)
			}
		}
	})
}

func TestABoxShrinksWhileItsBacklogIsDelivered(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := newDevice(t, lan, "sensor", 64<<20, nil)
		var handled atomic.Int64
		gateway := newDevice(t, lan, "gateway", 8<<20, replying(0, &handled))
		for _, c := range []struct {
			count, size int
			within      time.Duration
		}{{1030, 2000, time.Minute}, {3, 1 << 20, 11 * time.Minute}} {
			gateway.Stop()
			keys := sensor.postBurst(c.count, c.size)
			handled.Store(0)
			gateway.start()
			time.Sleep(c.within)
			if size := sensor.disk.boxSize(); size > 600<<10 || int(handled.Load()) != c.count || len(keys) != c.count {
				t.Errorf("%+v: %d letters have arrived, and the box has %d bytes", c, handled.Load(), size)
			}
		}
		if size := gateway.disk.boxSize(); size > 32<<10 {
			t.Errorf("the receiver's box has %d bytes", size)
		}
	})
}

// The files before a write are what a crash leaves. TestCommitsAreFlushed covers the flushes between the writes.
func TestACrashDuringCompactionLosesNothing(t *testing.T) {
	long.Only(t)
	if *useTmpfs {
		t.Skip("needs the simulated disk")
	}
	const delivered, count = 9000, 9300
	for _, journal := range []string{"WAL", "DELETE"} {
		disk := newSmallDisk(t, 4<<20)
		boxfile.AddReadings(t, disk.boxPath(), 1, delivered, boxfile.Done)
		boxfile.AddReadings(t, disk.boxPath(), delivered+1, count, boxfile.Waiting)
		check.NoError(t, sqlitefile.Exec(disk.boxPath(), "PRAGMA journal_mode = "+journal))
		disk.leave(t, 128<<10)
		crashes := crashesOf(t, disk, 1999, func(f *boxfile.File) error { return f.Compact(t.Context()) })
		t.Logf("%s: %d crashes", journal, len(crashes))
		if size := disk.boxSize(); size > 800<<10 || len(crashes) < 8 {
			t.Errorf("%s: the box has %d bytes, after %d crashes", journal, size, len(crashes))
		}
		for _, path := range crashes {
			wantWhole(t, path, delivered, count)
		}
	}
}

// crashesOf returns copies of a box from before every nth write of an operation, and each time that it has become smaller.
func crashesOf(t *testing.T, disk *smallDisk, nth int, do func(*boxfile.File) error) (paths []string) {
	writes := 0
	size := disk.boxSize()
	beforeWrite.Store(new(func() {
		hasShrunk := disk.boxSize() < size
		size = disk.boxSize()
		if writes++; writes%nth != 0 && !hasShrunk {
			return
		}
		path := filepath.Join(t.TempDir(), "box.db")
		for _, suffix := range []string{"", "-wal", "-journal"} {
			if data, err := os.ReadFile(disk.boxPath() + suffix); err == nil {
				check.NoError(t, os.WriteFile(path+suffix, data, 0o600))
			}
		}
		paths = append(paths, path)
	}))
	defer beforeWrite.Store(nil)
	check.NoError(t, boxfile.Use(t.Context(), disk.boxPath(), do))
	return paths
}

func wantWhole(t *testing.T, path string, delivered, count int) {
	n := 0
	check.NoError(t, boxfile.Use(t.Context(), path, func(f *boxfile.File) error {
		for s, err := range f.List() {
			if n++; check.Must(s, err).Key != boxfile.Reading(n) || boxfile.Waits(s.State) != (n > delivered) {
				t.Fatalf("letter %d is %+v", n, s)
			}
		}
		return nil
	}))
	db := check.Must(sql.Open("sqlite", path))
	defer db.Close()
	var result string
	if err := db.QueryRow("PRAGMA integrity_check").Scan(&result); err != nil || result != "ok" || n != count {
		t.Errorf("%d letters are left, and the check says %q: %v", n, result, err)
	}
}
