package logcmd

import (
	"context"
	"errors"

	"github.com/zyremesh/go-zyre/zrelog/store"
	"github.com/zyremesh/go-zyre/zrelog/store/sqlite"
)

// createLogFile opens or creates the SQLite log of a collector. The store cooperates with rotateStore, and
// batches STATUS records unless opt.Sync is set.
func createLogFile(ctx context.Context, path string, opt sqlite.Options) (store.Store, error) {
	s, err := openRotating(ctx, path, opt)
	if err != nil || opt.Sync {
		return s, err
	}
	return holdStatus(s, path, opt.Logger), nil
}

// openLogFile opens an existing SQLite log. If a collector is running, it first asks it to flush its
// batched records.
func openLogFile(ctx context.Context, path string, opt sqlite.Options) (store.Store, error) {
	requestFlush(ctx, path)
	opt.Existing = true
	s, err := sqlite.Open(ctx, path, opt)
	if opt.ReadOnly && errors.Is(err, store.ErrReadOnly) {
		// The file has an older format, or a crash has left it in a state that only a writer can
		// repair.
		s, err = sqlite.Open(ctx, path, sqlite.Options{Existing: true})
	}
	if err != nil {
		return nil, err
	}
	return s, nil
}
