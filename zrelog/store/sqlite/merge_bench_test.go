package sqlite_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// BenchmarkOverlappingImports shows how the cost of reading grows with the number of lines.
func BenchmarkOverlappingImports(b *testing.B) {
	middle := time.Unix(0, sqlite.ImportedFile(0, 2)[1].Time)
	for _, lines := range []int{100_000, 1_000_000} {
		path := filepath.Join(b.TempDir(), "log.db")
		s := check.Must(sqlite.Open(b.Context(), path, sqlite.Options{}))
		start := cpuTime()
		for file := range lines / 500 {
			check.NoError(b, s.Append(b.Context(), sqlite.ImportedFile(file, 500)))
		}
		b.Logf("importing %d lines takes %v of CPU time", lines, cpuTime()-start)
		size := check.Must(s.Totals(b.Context())).Bytes
		check.NoError(b, s.Close())
		file := check.Must(os.ReadFile(path))
		run := func(name string, work func(*sqlite.Store)) {
			b.Run(fmt.Sprint(name, "/", lines), func(b *testing.B) {
				for b.Loop() {
					b.StopTimer()
					check.NoError(b, os.WriteFile(path, file, 0o600))
					s := check.Must(sqlite.Open(b.Context(), path, sqlite.Options{Existing: true}))
					b.StartTimer()
					before := cpuTime()
					work(s)
					b.ReportMetric(float64((cpuTime() - before).Milliseconds()), "cpu-ms")
					check.NoError(b, s.Close())
				}
			})
		}
		read := func(f store.Filter) func(*sqlite.Store) {
			return func(s *sqlite.Store) {
				for _, err := range store.All(b.Context(), s, f) {
					check.NoError(b, err)
				}
			}
		}
		run("export", read(store.Filter{Oldest: true}))
		run("until", read(store.Filter{Until: middle, Limit: 100, Timeout: 500 * time.Millisecond}))
		run("hour", read(store.Filter{Since: middle, Until: middle.Add(time.Hour), Timeout: 500 * time.Millisecond}))
		run("prune by age", func(s *sqlite.Store) { check.Must(s.Prune(b.Context(), store.Retention{Before: middle})) })
		run("prune by size", func(s *sqlite.Store) { check.Must(s.Prune(b.Context(), store.Retention{Bytes: size / 2})) })
	}
}
