package filestore

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestSettleReturnsWhileNewFilesKeepArriving(t *testing.T) {
	for name, tt := range map[string]struct {
		cfg  Config
		want time.Duration
	}{
		"default":   {Config{}, maxUnstableTime},
		"snapshots": {Config{Snapshot: time.Minute}, 2 * DefaultQuiet},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg := tt.cfg
				cfg.Dir = t.TempDir()
				cfg.NoWatch = true
				cfg.Scan = DefaultQuiet / 4
				write(t, cfg.Dir, "old", "text")
				s := open(t, cfg)
				began := time.Now()
				ctx, cancel := context.WithTimeout(t.Context(), tt.want+DefaultQuiet)
				defer cancel()
				settled := make(chan error, 1)
				go func() { settled <- s.Settle(ctx) }()
				for i := 0; len(settled) == 0; i++ {
					write(t, cfg.Dir, strconv.Itoa(i), "text")
					time.Sleep(DefaultQuiet / 2)
				}
				check.NoError(t, <-settled)
				if took := time.Since(began); took < tt.want {
					t.Errorf("Settle waited %v for a burst of changes to end, want %v", took, tt.want)
				}
				check.NoError(t, check.Must(s.Open(t.Context(), "old")).Close())
			})
		})
	}
}

func TestSettleIgnoresRoundsThatMissedARequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &Store{round: newPublishRound(), toCheck: map[string]*record{}, isIdle: true}
		s.checkSoon("linked")
		settled := make(chan error, 1)
		go func() { settled <- s.Settle(t.Context()) }()
		s.endRound(time.Now(), true, nil)
		time.Sleep(time.Hour)
		s.takeToCheck()
		s.endRound(time.Now(), false, nil)
		synctest.Wait()
		check.Equal(t, "early returns", len(settled), 0)
		s.endRound(time.Now(), true, nil)
		check.NoError(t, <-settled)
	})
}
