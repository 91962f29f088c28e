//go:build linux && (amd64 || arm64)

package boxfile_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/letters/boxfile"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/letters"
	"github.com/zyremesh/go-zyre/zyretest"
)

// replying returns a handler that counts its letters.
func replying(size int, handled *atomic.Int64) letters.Handler {
	return func(context.Context, *letters.Delivery) ([]byte, error) {
		handled.Add(1)
		return make([]byte, size), nil
	}
}

// Rows grow when their dates do. For some sizes, half as many then fit in a page.
func TestAFullBacklogFrom1970Drains(t *testing.T) {
	for size := 164; size < 180; size += long.Pick(20, 2) {
		for _, restarts := range []bool{false, true} {
			zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
				sensor := newDevice(t, lan, "sensor", long.Pick[int64](160, 400)<<10, nil)
				sensor.SetClock(time.Unix(1000, 0))
				time.Sleep(2 * time.Second)
				keys := sensor.post(untilFull, ofSize(size))
				time.Sleep(2 * time.Second)
				if restarts {
					sensor.Stop()
				}
				sensor.SetClock(time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC))
				if restarts {
					sensor.start()
				}
				time.Sleep(2 * time.Second)
				var handled atomic.Int64
				newDevice(t, lan, "gateway", 1<<20, replying(200, &handled))
				sensor.drain()
				if got := int(handled.Load()); got != len(keys) || got == 0 {
					t.Errorf("%d of %d letters of %d bytes have arrived", got, len(keys), size)
				}
			})
		}
	}
}

// Earlier releases created boxes with pages of 4 KiB, whose transactions are eight times as large.
func TestAFullBoxWithLargePagesDrains(t *testing.T) {
	long.Only(t)
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := newDevice(t, lan, "sensor", 500<<10, nil)
		sensor.Stop()
		db, err := sql.Open("sqlite", filepath.Join(sensor.disk.dir, "box.db"))
		check.NoError(t, err)
		_, err = db.Exec("PRAGMA journal_mode = DELETE; PRAGMA page_size = 4096; VACUUM; PRAGMA journal_mode = WAL")
		check.NoError(t, errors.Join(err, db.Close()))
		sensor.SetClock(time.Unix(1000, 0))
		sensor.start()
		keys := sensor.post(untilFull, ofSize(200))
		sensor.SetClock(time.Now())
		var handled atomic.Int64
		newDevice(t, lan, "gateway", 1<<20, replying(3000, &handled))
		sensor.drain()
		if got := int(handled.Load()); got != len(keys) || got < 300 {
			t.Errorf("%d of %d letters have arrived", got, len(keys))
		}
	})
}

// A transaction that many letters share can be larger than the disk.
func TestABurstFillsASmallDiskAndDrainsInOrder(t *testing.T) {
	cases := []struct{ disk, size, count int }{{160 << 10, 500, 300}, {400 << 10, 100, 2000}, {3 << 20, 16 << 10, 500}}
	for _, c := range cases[:long.Pick(1, len(cases))] {
		zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
			control := newDevice(t, lan, "control", int64(c.disk), nil)
			fitsOneByOne := len(control.post(untilFull, ofSize(c.size)))
			control.Stop()
			sensor := newDevice(t, lan, "sensor", int64(c.disk), nil)
			stored := sensor.postBurst(c.count, c.size)
			if len(stored) < fitsOneByOne*9/10 || len(stored) == c.count {
				t.Errorf("%+v: %d letters were stored, and %d one by one", c, len(stored), fitsOneByOne)
			}
			var handled []string
			newDevice(t, lan, "gateway", 1<<20, func(_ context.Context, d *letters.Delivery) ([]byte, error) {
				handled = append(handled, d.Key)
				return nil, nil
			})
			sensor.drain()
			if !slices.Equal(handled, stored) {
				t.Errorf("%+v: %d of %d letters have arrived, or not in order", c, len(handled), len(stored))
			}
		})
	}
}

// postBurst queues n letters in order while the box is locked, and returns the keys of those that fit.
func (d *device) postBurst(n, size int) []string {
	file := check.Must(boxfile.Open(d.t.Context(), filepath.Join(d.disk.dir, "box.db"), nil))
	held := check.Must(file.Hold(d.t.Context()))
	keys := make([]string, n)
	var all sync.WaitGroup
	for i := range keys {
		queued := make(chan struct{})
		all.Go(func() {
			ctx := boxfile.WhenQueued(d.t.Context(), func() { close(queued) })
			key, err := d.box.Load().Post(ctx, letters.Letter{Service: "history", Body: make([]byte, size)})
			if err != nil && !errors.Is(err, letters.ErrFull) {
				d.t.Error(err)
			}
			keys[i] = key
		})
		<-queued
	}
	held.Rollback()
	check.NoError(d.t, file.Close())
	all.Wait()
	return slices.DeleteFunc(keys, func(key string) bool { return key == "" })
}

// Marking a letter as sent copies it, which later letters must leave room for.
func TestTheLargestLetterThatFitsIsSent(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := newDevice(t, lan, "sensor", 3<<20, nil)
		var keys []string
		for size := 3 << 20; size > 1000; size -= size / 10 {
			keys = append(keys, sensor.post(untilFull, ofSize(size))...)
		}
		if first := sensor.pending()[0]; first.Size < 700<<10 {
			t.Errorf("the largest letter has only %d bytes", first.Size)
		}
		var handled atomic.Int64
		newDevice(t, lan, "gateway", 1<<20, replying(64<<10, &handled))
		sensor.drain()
		if got := int(handled.Load()); got != len(keys) {
			t.Errorf("%d of %d letters have arrived", got, len(keys))
		}
	})
}

func TestAReplyThatDoesNotFitReachesItsCaller(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := newDevice(t, lan, "sensor", 140<<10, nil)
		keys := sensor.post(3, ofSize(10))
		newDevice(t, lan, "gateway", 1<<20, func(context.Context, *letters.Delivery) ([]byte, error) {
			time.Sleep(time.Second)
			return make([]byte, 64<<10), nil
		})
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if reply, err := sensor.box.Load().Answer(ctx, keys[2]); len(reply) != 64<<10 {
			t.Errorf("got %d bytes, %v", len(reply), err)
		}
	})
}

// Each lane needs a receipt. A receiver whose disk is full of them must keep them, and still send.
func TestAFullReceiverDeclinesNewLanes(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		var handled atomic.Int64
		gateway := newDevice(t, lan, "gateway", 120<<10, replying(2000, &handled))
		sensor := newDevice(t, lan, "sensor", 3<<20, nil)
		send := func(lane int) {
			sensor.post(1, func() letters.Letter { return letters.Letter{Lane: fmt.Sprint(lane)} })
			time.Sleep(100 * time.Millisecond)
		}
		lanes := 0
		for ; lanes < 1000 && lanes == int(handled.Load()); lanes++ {
			send(lanes)
		}
		send(0)
		left := sensor.pending()
		if got := int(handled.Load()); got+len(left) != lanes+1 || len(left) == 0 {
			t.Fatalf("%d letters were handled, and %d are pending", got, len(left))
		}
		if why := left[0].Reason; !strings.Contains(why, "the receiver cannot use its box: the disk is") {
			t.Errorf("the reason is %q", why)
		}
		if n := gateway.disk.refused.Load(); n > 0 {
			t.Errorf("%d writes have failed", n)
		}
	})
}

// overfill adds finished letters to a closed box as 0.4.0 did, until neither the database nor its log can grow.
func overfill(t *testing.T, path string) {
	db, err := sql.Open("sqlite", path)
	check.NoError(t, err)
	_, err = db.Exec("PRAGMA wal_autocheckpoint = 400")
	for i := 0; err == nil; i++ {
		_, err = db.Exec("INSERT INTO letters(key, chain, peer, service, posted, expires, state, size, answer)"+
			" VALUES (?1, '', '', 'history', ?2, ?2, 'done', 0, zeroblob(8000))", i, time.Now().UnixMilli())
	}
	if !boxfile.Full(err) {
		t.Fatal(err)
	}
	check.NoError(t, db.Close())
}

func TestABoxWhoseLogDoesNotFitReportsTheSpaceThatItNeeds(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		const fillerSize = 400 << 10
		sensor := newDevice(t, lan, "sensor", 1<<20, nil)
		keys := sensor.post(20, ofSize(1000))
		sensor.Stop()
		filler := filepath.Join(sensor.disk.dir, "filler")
		check.NoError(t, os.WriteFile(filler, make([]byte, fillerSize), 0o600))
		overfill(t, filepath.Join(sensor.disk.dir, "box.db"))
		sensor.start()
		var handled atomic.Int64
		newDevice(t, lan, "gateway", 1<<20, replying(4000, &handled))
		time.Sleep(5 * time.Second)

		why := sensor.pending()[0].Reason
		var needed int64
		if _, err := fmt.Sscanf(why, "the sender cannot write to its box: the disk is full: free %d KiB", &needed); err != nil {
			t.Fatalf("the reason is %q", why)
		}
		advice := fmt.Sprintf("free %d KiB", needed)
		_, postErr := sensor.box.Load().Post(t.Context(), letters.Letter{Service: "history"})
		for _, err := range []error{postErr, sensor.box.Load().Cancel(t.Context(), keys[19])} {
			if !strings.Contains(fmt.Sprint(err), advice) || sensor.logged(advice) == 0 {
				t.Errorf("want %q in the log and in the error %v", advice, err)
			}
		}
		check.NoError(t, os.Truncate(filler, fillerSize-needed<<10))
		sensor.drain()
		if got := int(handled.Load()); got != len(keys) {
			t.Errorf("%d of %d letters have arrived", got, len(keys))
		}
	})
}

func TestWritesBackOffWhileAnotherProgramFillsTheDisk(t *testing.T) {
	zyretest.Simulate(t, 1, func(t *testing.T, lan *zyretest.LAN) {
		sensor := newDevice(t, lan, "sensor", 1<<20, nil)
		sensor.post(3, ofSize(10))
		sensor.Stop()
		sensor.start() // The log is empty, so no write fits.
		time.Sleep(time.Second)
		filler := filepath.Join(sensor.disk.dir, "filler")
		check.NoError(t, os.WriteFile(filler, make([]byte, sensor.disk.free()), 0o600))
		sensor.SetClock(time.Now().Add(time.Hour))
		var handled atomic.Int64
		newDevice(t, lan, "gateway", 1<<20, replying(0, &handled))
		time.Sleep(2 * time.Minute)
		before := sensor.disk.refused.Load()
		time.Sleep(2 * time.Minute)
		if n := sensor.disk.refused.Load() - before; n > 30 {
			t.Errorf("%d writes have failed in two minutes", n)
		}
		if why := sensor.pending()[0].Reason; !strings.Contains(why, "cannot write to its box") || !strings.Contains(why, "disk is full") {
			t.Errorf("the reason is %q", why)
		}
		check.NoError(t, os.Remove(filler))
		sensor.drain()
		sensor.Stop()
		if left, _ := filepath.Glob(filepath.Join(sensor.disk.dir, "*.error")); handled.Load() != 3 || len(left) > 0 {
			t.Errorf("%d letters have arrived, and %v remains", handled.Load(), left)
		}
	})
}
