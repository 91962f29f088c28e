package sqlite

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zre"
	"github.com/zyremesh/go-zyre/zrelog"
	"github.com/zyremesh/go-zyre/zrelog/store"
)

const blockRecords = 1000

// numbered returns the lines from first on, ten a second, with texts that do not compress well.
func numbered(first, count int) (all []zrelog.Record) {
	for n := first; n < first+count; n++ {
		at := modelStart.Add(time.Duration(n) * 100 * time.Millisecond).UnixNano()
		all = append(all, zrelog.Record{
			Time: at, Received: at, Node: zre.ID{1, byte(n % 2)}, Seq: uint64(n), Level: zrelog.Info,
			Text: fmt.Sprintf("line %x %x", rand.Uint64(), rand.Uint64()),
		})
	}
	return all
}

// threeBlocks returns a closed log with three sealed blocks, and the data of the second one.
func threeBlocks(t *testing.T) (path string, data []byte) {
	path = filepath.Join(t.TempDir(), "log.db")
	s := check.Must(Open(t.Context(), path, Options{}))
	for i := range 3 {
		check.NoError(t, s.Append(t.Context(), numbered(i*blockRecords, blockRecords)))
		check.NoError(t, s.sealAll(t.Context()))
	}
	check.NoError(t, s.read.QueryRow("SELECT data FROM blocks ORDER BY id LIMIT 1 OFFSET 1").Scan(&data))
	check.NoError(t, s.Close())
	return path, data
}

// damage lets change modify the page of the file that contains some bytes, starting at the given offset.
func damage(t *testing.T, path string, marker []byte, change func(page []byte, at int)) {
	const pageSize = 4096
	file := check.Must(os.ReadFile(path))
	for ; !bytes.Contains(file, marker[:16]); marker = marker[16:] { // Those are on two pages.
		continue
	}
	at := bytes.Index(file, marker[:16])
	change(file[at/pageSize*pageSize:][:pageSize], at%pageSize)
	check.NoError(t, os.WriteFile(path, file, 0o600))
}

func readAll(ctx context.Context, s *Store, f store.Filter) (count int, damaged store.DamageError, err error) {
	for _, err = range store.All(ctx, s, f) {
		if err == nil {
			count++
		}
	}
	if errors.As(err, &damaged) {
		err = nil
	}
	return count, damaged, err
}

func flipAByte(page []byte, at int) { page[at] ^= 1 }

func TestADamagedBlockCostsOnlyItsRecords(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		column string
		change func([]byte, int)
	}{
		"a byte":               {"data", flipAByte},
		"a page of the data":   {"data", func(page []byte, _ int) { clear(page) }},
		"a page of the filter": {"words", func(page []byte, _ int) { copy(page, bytes.Repeat([]byte{0xa5}, len(page))) }},
	} {
		t.Run(name, func(t *testing.T) {
			path, _ := threeBlocks(t)
			s := check.Must(Open(t.Context(), path, Options{ReadOnly: true}))
			var column []byte
			check.NoError(t, s.read.QueryRow("SELECT "+c.column+" FROM blocks ORDER BY id LIMIT 1 OFFSET 1").Scan(&column))
			check.NoError(t, s.Close())
			damage(t, path, column[len(column)*3/4:], c.change)
			s = check.Must(Open(t.Context(), path, Options{ReadOnly: true}))
			defer s.Close()
			for _, f := range []store.Filter{{}, {Oldest: true}, {Text: "line"}, {Text: "line", Oldest: true, Level: zrelog.Info}} {
				count, damaged, err := readAll(t.Context(), s, f)
				check.NoError(t, err)
				check.Equal(t, "intact records", count, 2*blockRecords)
				check.Equal(t, "damaged blocks", len(damaged), 1)
				check.Equal(t, "their start", damaged[0].From, modelStart.Add(100*time.Second))
			}
			check.Equal(t, "damage beyond the first page", check.Must(s.Query(t.Context(), store.Filter{})).Damaged, nil)
			bins := check.Must(s.Counts(t.Context(), modelStart, modelStart.Add(5*time.Minute), 1))
			check.Equal(t, "the count", bins[0].Events[zrelog.Text], 3*blockRecords)
		})
	}
}

func TestPruningDeletesADamagedBlock(t *testing.T) {
	t.Parallel()
	for _, r := range []store.Retention{{Before: modelStart.Add(250 * time.Second)}, {Bytes: 1}} {
		path, data := threeBlocks(t)
		damage(t, path, data[len(data)/2:], flipAByte)
		var log strings.Builder
		s := check.Must(Open(t.Context(), path, Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
		defer s.Close()
		check.Equal(t, "removed while it is partly too new", check.Must(s.Prune(t.Context(), store.Retention{Before: modelStart.Add(150 * time.Second)})), blockRecords)
		removed := check.Must(s.Prune(t.Context(), r))
		count, damaged, err := readAll(t.Context(), s, store.Filter{})
		check.NoError(t, err)
		check.Equal(t, "damage", damaged, nil)
		check.Equal(t, "records", int64(count), 2*blockRecords-removed)
		check.Equal(t, "by minute", check.Must(s.Stats(t.Context())).Records, int64(count))
		check.Equal(t, "by hour", check.Must(s.Totals(t.Context())).Records, int64(count))
		check.Equal(t, "warnings", strings.Count(log.String(), "1000 records between"), 1)
	}
}

func TestPruningPassesABlockWithBrokenPages(t *testing.T) {
	t.Parallel()
	path, data := threeBlocks(t)
	damage(t, path, data[len(data)/2:], func(page []byte, _ int) { clear(page) })
	var log strings.Builder
	s := check.Must(Open(t.Context(), path, Options{Logger: slog.New(slog.NewTextHandler(&log, nil))}))
	defer s.Close()
	check.Must(s.Prune(t.Context(), store.Retention{Before: modelStart.Add(250 * time.Second)}))
	check.Equal(t, "records", check.Must(s.Stats(t.Context())).Records, blockRecords/2)
	check.Equal(t, "warnings", strings.Count(log.String(), "some records between"), 1)
}

func TestADamagedOpenBlockDoesNotStopTheWriter(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "log.db")
	s := check.Must(Open(t.Context(), path, Options{}))
	defer s.Close()
	check.NoError(t, s.Append(t.Context(), numbered(0, 10)))
	check.Must(s.w.conn.ExecContext(t.Context(), "UPDATE blocks SET checksum = 'text'"))
	for n := range maxOpen {
		check.NoError(t, s.Append(t.Context(), numbered(10+n, 1)))
	}
	var blocks int
	check.NoError(t, s.read.QueryRow("SELECT count(*) FROM blocks").Scan(&blocks))
	check.Equal(t, "blocks", blocks, 2)
	count, damaged, err := readAll(t.Context(), s, store.Filter{Text: "line"})
	check.NoError(t, err)
	check.Equal(t, "intact records", count, maxOpen)
	check.Equal(t, "damage", damaged, store.DamageError{{From: modelStart, To: modelStart.Add(900 * time.Millisecond), Records: 10}})
}
