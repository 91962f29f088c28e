package sqlite

import (
	"context"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestADeadlineShortensTheWaitForALock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := check.Must(Open(t.Context(), filepath.Join(t.TempDir(), "mesh.db"), Options{}))
		defer s.Close()
		timeoutIn := func(ctx context.Context) (milliseconds int) {
			check.NoError(t, s.write(ctx, func(ctx context.Context, w *writer) error {
				return w.conn.QueryRowContext(ctx, "PRAGMA busy_timeout").Scan(&milliseconds)
			}))
			return milliseconds
		}
		for _, left := range []time.Duration{time.Second, time.Minute} {
			ctx, cancel := context.WithTimeout(t.Context(), left)
			check.Equal(t, "with a deadline", timeoutIn(ctx), int(min(left, lockTimeout).Milliseconds()))
			cancel()
			check.Equal(t, "afterwards", timeoutIn(t.Context()), 5000)
		}
	})
}
