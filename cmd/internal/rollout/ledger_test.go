package rollout

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func newLedgerFile(dir string) *ledgerFile {
	return &ledgerFile{dir: dir, log: slog.New(slog.DiscardHandler)}
}

// issueStanding returns the publication of a standing offer, and the origin of the ledger.
func issueStanding(t *testing.T, f *ledgerFile, digest string) (offer engine.Offer, origin string) {
	f.update(t.Context(), func(l *engine.Ledger) {
		offer = l.Issue([]engine.OrderRequest{{Name: "fw", Source: "/fw", SHA256: digest}})[0].Offer
		origin = l.Origin
	})
	return offer, origin
}

func TestARunningPublisherRemembersItsPublicationsIfTheLedgerIsLost(t *testing.T) {
	for name, lose := range map[string]func(path string) error{
		"removed": os.Remove,
		"zeroed":  func(path string) error { return os.WriteFile(path, make([]byte, 100), 0o600) },
		"unusable": func(path string) error {
			if err := os.Remove(path); err != nil {
				return err
			}
			return os.Mkdir(path, 0o700)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newLedgerFile(t.TempDir())
			first, oldOrigin := issueStanding(t, f, "v1")
			check.NoError(t, lose(filepath.Join(f.dir, LedgerName)))
			second, origin := issueStanding(t, f, "v2")
			if origin == oldOrigin || len(origin) != originLength {
				t.Errorf("the origin is %q after %q, although the counter has restarted", origin, oldOrigin)
			}
			want := engine.Offer{Stamp: engine.Stamp(origin + ":1"), After: engine.History(first.Stamp), Fresh: true}
			want.Only.UpTo = want.After.With(want.Stamp)
			if second != want {
				t.Errorf("got %+v, want %+v", second, want)
			}
		})
	}
}

func TestAPublisherWaitsForALockedLedger(t *testing.T) {
	for held, isShared := range map[time.Duration]bool{29 * time.Second: true, 31 * time.Second: false} {
		dir := t.TempDir()
		synctest.Test(t, func(t *testing.T) {
			_, stored := issueStanding(t, newLedgerFile(dir), "v1")
			lock, err := disk.LockBeside(filepath.Join(dir, LedgerName))
			check.NoError(t, err)
			defer lock.Close()
			defer time.AfterFunc(held, func() { lock.Close() }).Stop()
			if _, origin := issueStanding(t, newLedgerFile(dir), "v2"); (origin == stored) != isShared {
				t.Errorf("locked for %v: the origin is %q, and the stored one %q", held, origin, stored)
			}
		})
	}
}
