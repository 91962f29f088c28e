package boxfile

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// fill posts the letters from first to last in one transaction. Letter 1 stays pending, 2 is rejected,
// 3 gets an answer, and the others are delivered.
func fill(t *testing.T, f *File, first, last int64, body []byte) {
	t.Helper()
	err := f.Commit(t.Context(), func(tx *Tx) error {
		_, err := tx.Load()
		for seq := first; seq <= last && err == nil; seq++ {
			inserted := tx.Insert(&Letter{Key: fmt.Sprint(seq), Body: body})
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
			err = errors.Join(inserted, settled)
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
	t.Parallel()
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
	fill(t, f, 201, 201, make([]byte, long.Pick(1, 8)<<20))
	fill(t, f, 202, 202, nil)
	wantAtMost(512 << 10)
}

// setFreeSpace makes the disk appear to have the given free space from now on.
func setFreeSpace(t *testing.T, free int64) {
	measure := freeSpace
	freeSpace = func(string) int64 { return free }
	t.Cleanup(func() { freeSpace = measure })
}

func TestTheOldestSettledLettersMakeRoom(t *testing.T) {
	const last = keptOutcomes + 400
	b := newBox(t)
	var log strings.Builder
	b.Log = slog.New(slog.NewTextHandler(&log, nil))
	fill(t, b.File, 1, last, nil)
	b.emptyLog()
	kept := func() (n int) {
		var orphans, first int
		row := b.read.QueryRow("SELECT count(*), min(seq), (SELECT count(*) FROM letters_notes WHERE seq NOT IN (SELECT seq FROM letters))" +
			" FROM letters WHERE seq > 1")
		expect(t, row.Scan(&n, &first, &orphans), nil)
		expect(t, []any{first + n - 1, orphans, b.status("1").State}, []any{last, 0, Waiting})
		return n
	}
	admits := func(size int) bool { return inTx(b, func(tx *Tx) (bool, error) { return tx.Admits(size) }) }

	setFreeSpace(t, 2*lowSpace)
	expect(t, []any{admits(1000), kept(), log.Len()}, []any{true, last - 1, 0})
	expect(t, []any{admits(2 * lowSpace), kept()}, []any{false, last - 1}) // forgetting would not help

	setFreeSpace(t, lowSpace/2)
	if !admits(1000) || kept() < keptOutcomes || kept() == last-1 {
		t.Errorf("%d letters are kept on a disk with little space", kept())
	}
	setFreeSpace(t, 0)
	if !admits(40_000) || kept() >= keptOutcomes {
		t.Errorf("%d letters are kept on a full disk", kept())
	}
	expect(t, strings.Count(log.String(), "the disk is nearly full"), 1)
}

func TestTheOldestRepliesMakeRoom(t *testing.T) {
	b := newBox(t)
	var log strings.Builder
	b.Log = slog.New(slog.NewTextHandler(&log, nil))
	put := func(used int64, size int) {
		b.commit(func(tx *Tx) error {
			return tx.PutReceipt(Receipt{Lane: fmt.Sprint(100 - used), Number: 7, Used: used, Answer: make([]byte, size)})
		})
	}
	const lanes = 20
	for used := range int64(lanes) {
		put(used, 20_000)
	}
	b.settle(b.post("recent", "", lanes, 1000), Ending{State: Done})
	b.emptyLog()
	setFreeSpace(t, 0)
	put(lanes, 50_000)
	put(lanes+1, 1<<20) // Dropping the others would not help.
	var kept strings.Builder
	for used := range int64(lanes + 2) {
		r := check.Must(b.Receipt(fmt.Sprint(100 - used)))
		expect(t, []any{r.Number, r.LacksAnswer}, []any{int64(7), len(r.Answer) == 0})
		fmt.Fprint(&kept, min(len(r.Answer), 1))
	}
	if !regexp.MustCompile("^0{1,6}1+0$").MatchString(kept.String()) {
		t.Errorf("the replies that are kept, oldest first: %s", &kept)
	}
	expect(t, []any{b.status("recent").State, strings.Count(log.String(), dropsReplies)}, []any{Done, 1})
}
