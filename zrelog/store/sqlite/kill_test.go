package sqlite_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// victim appends records with consecutive numbers to the file args[0], and prints the last
// number of each batch once it is stored.
func victim(args []string) error {
	ctx := context.Background()
	s, err := sqlite.Open(ctx, args[0], sqlite.Options{})
	if err != nil {
		return err
	}
	st, err := s.Stats(ctx)
	if err != nil {
		return err
	}
	for seq := uint64(st.Records); ; {
		var batch []zrelog.Record
		for range 1 + rand.IntN(300) {
			seq++
			batch = append(batch, numberedRecord(seq))
		}
		if err := s.Append(ctx, batch); err != nil {
			return err
		}
		fmt.Println(seq)
	}
}

// TestKillLosesNothing kills a process that appends at a random moment, and checks that
// all acknowledged records are stored.
func TestKillLosesNothing(t *testing.T) {
	t.Parallel()
	killRounds(t, filepath.Join(t.TempDir(), "log.db"))
}

// TestKillDuringAnUpgradeLosesNothing starts with rows for several steps of an upgrade.
func TestKillDuringAnUpgradeLosesNothing(t *testing.T) {
	long.Only(t)
	t.Parallel()
	records := make([]zrelog.Record, 10_000)
	for i := range records {
		records[i] = numberedRecord(uint64(i + 1))
		records[i].Text += strings.Repeat(".", 2000)
	}
	killRounds(t, sqlite.CreateVersion3(t, records))
}

func numberedRecord(seq uint64) zrelog.Record {
	return zrelog.Record{Time: int64(seq) * int64(time.Millisecond), Seq: seq, Level: zrelog.Info, Text: fmt.Sprint("record ", seq)}
}

func killRounds(t *testing.T, path string) {
	for round := range long.Pick(2, 6) {
		acknowledged := killed(t, path)
		s, err := sqlite.Open(t.Context(), path, sqlite.Options{Existing: true})
		if err != nil {
			t.Fatal(err)
		}
		want := uint64(1)
		for e, err := range store.All(t.Context(), s, store.Filter{Oldest: true}) {
			if err != nil {
				t.Fatal(err)
			}
			if e.Seq != want {
				t.Fatalf("round %d: record %d is missing, %d were acknowledged", round, want, acknowledged)
			}
			want++
		}
		if want <= acknowledged {
			t.Fatalf("round %d: %d records of %d that were acknowledged", round, want-1, acknowledged)
		}
		// A batch is stored completely or not at all, also in the index and the counts.
		st, err := s.Stats(t.Context())
		if err != nil || uint64(st.Records) != want-1 {
			t.Errorf("round %d: %d records, but %d are counted: %v", round, want-1, st.Records, err)
		}
		for _, seq := range []uint64{acknowledged, want - 1} {
			if page, err := s.Query(t.Context(), store.Filter{Text: fmt.Sprint("record ", seq)}); err != nil || len(page.Entries) != 1 {
				t.Errorf("round %d: the text of %d is found %d times: %v", round, seq, len(page.Entries), err)
			}
		}
		if err := s.Close(); err != nil {
			t.Error(err)
		}
		t.Logf("round %d: %d acknowledged, %d stored", round, acknowledged, want-1)
	}
}

// killed runs a victim until it has stored some batches, kills it during another, and
// returns the last number that it printed.
func killed(t *testing.T, path string) (acknowledged uint64) {
	t.Helper()
	process := hosttest.StartRole(t, "victim", path)
	lines := process.Lines
	batches := 1 + rand.IntN(40)
	for range batches {
		if !lines.Scan() {
			t.Fatalf("the victim ended by itself: %v", process.Wait())
		}
		if _, err := fmt.Sscan(lines.Text(), &acknowledged); err != nil {
			t.Fatal(err)
		}
	}
	moment := time.NewTimer(time.Duration(rand.IntN(20_000)) * time.Microsecond)
	defer moment.Stop()
	<-moment.C
	process.Kill()
	for lines.Scan() { // read what it printed before it was killed
		if _, err := fmt.Sscan(lines.Text(), &acknowledged); err != nil {
			break // an incomplete line
		}
	}
	return acknowledged
}
