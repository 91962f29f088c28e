package boxfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// fill posts the letters from first to last in one transaction. Letter 1 stays pending, 2 is rejected,
// 3 gets an answer, and the others are delivered.
func fill(t *testing.T, f *File, first, last int64, body []byte) {
	t.Helper()
	err := f.Commit(t.Context(), func(tx *Tx) error {
		_, err := tx.Load()
		for seq := first; seq <= last && err == nil; seq++ {
			inserted := tx.Insert(&Letter{Key: fmt.Sprint(seq), Body: body})
			_, made := tx.MakeRoom(seq)
			end := Ending{State: Done, Wall: 1}
			switch seq {
			case 1:
				continue
			case 2:
				end.State = Failed
			case 3:
				end.Answer = []byte("yes")
			}
			_, settled := tx.Settle(seq, &end)
			err = errors.Join(inserted, made, settled)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func newFile(t *testing.T) *File {
	f, err := Open(t.Context(), filepath.Join(t.TempDir(), "box.db"), nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func TestTheLogStaysSmall(t *testing.T) {
	f := newFile(t)
	wantAtMost := func(limit int64) {
		t.Helper()
		if log, _ := os.Stat(f.path + "-wal"); log.Size() > limit {
			t.Errorf("the log has %d bytes, want at most %d", log.Size(), limit)
		}
	}
	for seq := range int64(200) {
		fill(t, f, seq+1, seq+1, nil)
	}
	wantAtMost(512 << 10)
	fill(t, f, 201, 201, make([]byte, 8<<20))
	fill(t, f, 202, 202, nil)
	wantAtMost(512 << 10)
}

func TestAFullDiskCostsOnlyOldDeliveredLetters(t *testing.T) {
	const last = 40 * spaceInterval
	for _, isLow := range []bool{false, true} {
		f := newFile(t)
		f.freeSpace = func(string) int64 { return map[bool]int64{true: lowSpace - 1, false: lowSpace}[isLow] }
		fill(t, f, 1, last, nil)
		for seq := 1; seq <= last; seq++ {
			wantGone := isLow && seq > 3 && seq <= last-keptOutcomes
			if _, err := f.Status(fmt.Sprint(seq)); errors.Is(err, ErrUnknown) != wantGone {
				t.Fatalf("letter %d, with little space %v: %v", seq, isLow, err)
			}
		}
		var orphans int
		err := f.read.QueryRow("SELECT count(*) FROM letters_notes WHERE seq NOT IN (SELECT seq FROM letters)").Scan(&orphans)
		if orphans > 0 || err != nil {
			t.Errorf("%d notes have no letter: %v", orphans, err)
		}
	}
}

func TestABacklogLeavesRoomForDeliveries(t *testing.T) {
	f := newFile(t)
	f.freeSpace = func(string) int64 { return deliveryReserve + 3000 }
	err := f.Commit(t.Context(), func(tx *Tx) error {
		for i, post := range []struct {
			pending, size int
			want          bool
		}{{0, 1 << 20, false}, {100, 1000, true}, {101, 1000, false}, {1, 1000, true}} {
			if got, err := tx.Admits(Load{Letters: post.pending}, post.size); got != post.want || err != nil {
				t.Errorf("post %d: got %v, %v", i, got, err)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

// With two receivers in turn, of which one is offline, only every second letter is settled.
func TestRoomIsMadeWhicheverLettersAreSettled(t *testing.T) {
	f := newFile(t)
	fill(t, f, 1, keptOutcomes+spaceInterval, nil)
	f.freeSpace = func(string) int64 { return 0 }
	forgotten := 0
	err := f.Commit(t.Context(), func(tx *Tx) error {
		for i := range int64(spaceInterval) {
			n, err := tx.MakeRoom(1001 + 2*i)
			if err != nil {
				return err
			}
			forgotten += n
		}
		return nil
	})
	if forgotten == 0 || err != nil {
		t.Errorf("%d letters were forgotten: %v", forgotten, err)
	}
}
