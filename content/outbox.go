package content

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// outbox is the directory of published files. It is opened lazily, because a node that only receives
// does not need one.
type outbox struct {
	mu    sync.Mutex
	store *filestore.Store // guarded by mu; nil before the first file
	temp  string           // guarded by mu; a directory that close removes, or ""
}

// openOutbox returns the store of published files. Without Options.Outbox, it uses a temporary
// directory if possible.
func (c *Content) openOutbox() (*filestore.Store, error) {
	o := &c.outbox
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case c.ctx.Err() != nil:
		return nil, ErrClosed
	case o.store != nil:
		return o.store, nil
	}
	cfg := filestore.Config{Dir: c.opt.Outbox, Links: c.opt.Links, Quiet: c.opt.Quiet, Reading: c.readFile, Logger: c.log}
	cfg.AnnouncesModes = true
	cfg.IsIncomplete = hooks.Of(&c.opt).IsIncomplete
	cfg.MissingSource = hooks.Of(&c.opt).MissingSource
	cfg.KeepsCopies = hooks.Of(&c.opt).KeepsCopies
	cfg.AllNames = c.isArchive()
	if keeps := hooks.Of(&c.opt).KeepsLink; keeps != nil {
		cfg.KeepsLink = func(name, target string) bool { return keeps(nameOf(name).Name, target) }
	}
	if admit := hooks.Of(&c.opt).Admit; admit != nil {
		cfg.Admit = func(name, path string, info fs.FileInfo) error {
			c.dirs.noteVersion(name, path)
			return admit(nameOf(name).Name, path, info)
		}
	}
	var err error
	if cfg.Dir == "" {
		err = o.openTemp(cfg)
	} else {
		cfg.OnDir = c.dirs.outbox.Check
		o.store, err = filestore.Open(cfg)
	}
	if err != nil {
		return nil, fmt.Errorf("content: outbox: %w", err)
	}
	return o.store, nil
}

// openTemp opens the store in a temporary directory, or without a directory if none can be written to.
// The caller must hold mu.
func (o *outbox) openTemp(cfg filestore.Config) error {
	dir, err := makeTempOutbox(cfg.Logger)
	if err == nil {
		o.temp = dir
		cfg.Dir = dir
		o.store, err = filestore.Open(cfg)
	}
	if err == nil {
		return nil
	}
	cfg.Logger.Info("no temporary directory is available, so copies of files are stored in memory", "error", err)
	cfg.InMemory = true
	o.store, err = filestore.Open(cfg)
	return err
}

// get returns the store, or nil before the first file.
func (o *outbox) get() *filestore.Store {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.store
}

func (o *outbox) status() hooks.StoreStatus {
	if store := o.get(); store != nil {
		return store.Status()
	}
	return hooks.StoreStatus{IsIdle: true}
}

func (o *outbox) close(log *slog.Logger) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var err error
	if o.store != nil {
		err = o.store.Close()
	}
	if o.temp != "" {
		removeTempOutbox(o.temp, log)
	}
	return err
}

// filteredSource exposes only those files of a source for which wanted returns true.
type filteredSource struct {
	filemq.Source
	wanted  func(name string) bool
	applied atomic.Uint64 // the revision that the server has reached
}

// pick removes the unwanted entries from st.
func (s *filteredSource) pick(st *filemq.State) {
	kept := st.Entries[:0]
	for _, e := range st.Entries {
		if s.wanted(e.Path) {
			kept = append(kept, e)
		}
	}
	st.Entries = kept
}

// Snapshot implements filemq.Source.
func (s *filteredSource) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := s.Source.Snapshot(ctx)
	s.pick(&st)
	return st, err
}

// Changes implements filemq.Source.
func (s *filteredSource) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	for {
		s.applied.Store(uint64(after))
		st, err := s.Source.Changes(ctx, after)
		if s.pick(&st); err != nil || len(st.Entries) > 0 {
			return st, err
		}
		after = st.Revision
	}
}

// Open implements filemq.Source.
func (s *filteredSource) Open(ctx context.Context, name string) (filemq.Content, error) {
	if !s.wanted(name) {
		return nil, fmt.Errorf("content: %q: %w", name, fs.ErrNotExist)
	}
	return s.Source.Open(ctx, name)
}
