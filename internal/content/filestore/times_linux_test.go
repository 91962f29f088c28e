package filestore

import (
	"log/slog"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func inYear(year int) time.Time { return time.Date(year, 6, 1, 0, 0, 0, 0, time.UTC) }

// What the disk and the CPU can store varies, but the store must never be silent about a time that it has lost.
func TestAnUnusualTimeArrivesOrIsReported(t *testing.T) {
	t.Parallel()
	for _, year := range []int{1902, 1965, 2100, 2300, 2480} {
		for _, isUpdate := range []bool{false, true} {
			var log hosttest.Buffer
			cfg := scanOnceConfig(t.TempDir())
			cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
			cfg.Archive = true
			cfg.Preserve = ExactModes
			s := open(t, cfg)
			want := announced("file", nil)
			want.ModTime = inYear(year)
			if isUpdate {
				check.NoError(t, deliver(t, s, "file", nil))
				check.NoError(t, s.SetModes(t.Context(), want, fileguard.Terms{}))
			} else {
				check.Must(check.Must(s.Create(t.Context(), want)).Commit(t.Context(), want))
			}
			check.NoError(t, s.Close())

			got := check.Must(os.Stat(cfg.Dir + "/file")).ModTime()
			isReported := strings.Contains(log.String(), "modification time")
			if hasArrived := got.Equal(want.ModTime); hasArrived == isReported || (year < 2038 && !hasArrived) {
				t.Errorf("%d became %v, with the log %q", year, got, &log)
			}
			check.Equal(t, "the time in the journal", open(t, cfg).index.get("file").entry.ModTime.Unix(), got.Unix())
		}
	}
}

func TestATimeThatCannotBeSentIsReported(t *testing.T) {
	t.Parallel()
	var log hosttest.Buffer
	cfg := quick(t.TempDir())
	cfg.Logger = slog.New(slog.NewTextHandler(&log, nil))
	write(t, cfg.Dir, "file", "text")
	check.NoError(t, os.Chtimes(cfg.Dir+"/file", time.Time{}, inYear(1800)))
	if check.Must(os.Stat(cfg.Dir+"/file")).ModTime().Year() != 1800 {
		t.Skip("this disk cannot store the year 1800")
	}
	check.Equal(t, "the published year", entries(t, open(t, cfg), "file")["file"].ModTime.Year(), 1901)
	check.Equal(t, "it is reported", strings.Contains(log.String(), "1800-06-01"), true)
}
