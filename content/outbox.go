package content

import (
	"context"
	"fmt"
	"io/fs"
	"log/slog"
	"slices"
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

// servedSource is what one server publishes: either the public files of the outbox or those for groups, with
// their directories. Only one goroutine may call Snapshot and Changes.
type servedSource struct {
	store       filemq.Source
	isForGroups bool
	applied     atomic.Uint64 // the revision that the server has reached

	dirs    *publishedDirs
	list    *dirList          // as of the last Snapshot
	parents map[string]string // for each directory, the modes that its files were last announced with, without their own
	limited map[string]bool   // the files that the last Snapshot has announced with fewer permissions
}

func (s *servedSource) serves(name string) bool { return isGroupName(name) == s.isForGroups }

// pick removes the entries of the other server.
func (s *servedSource) pick(entries []filemq.Entry) []filemq.Entry {
	return slices.DeleteFunc(entries, func(e filemq.Entry) bool { return !s.serves(e.Path) })
}

// Snapshot implements filemq.Source. The empty directories come first, because a receiver may exit
// after the last file.
func (s *servedSource) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := s.store.Snapshot(ctx)
	files := s.pick(st.Entries)
	s.list = s.dirs.get()
	s.limitOutdated(ctx, files)
	s.addParents(files)
	st.Entries = append(s.pick(s.list.emptyEntries()), files...)
	return st, err
}

// Changes implements filemq.Source.
func (s *servedSource) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	for {
		s.applied.Store(uint64(after))
		st, err := s.store.Changes(ctx, after)
		st.Entries = s.pick(st.Entries)
		if err != nil || len(st.Entries) > 0 {
			s.addParents(st.Entries)
			return st, err
		}
		after = st.Revision
	}
}

// Open implements filemq.Source.
func (s *servedSource) Open(ctx context.Context, name string) (filemq.Content, error) {
	if !s.serves(name) {
		return nil, fmt.Errorf("content: %q: %w", name, fs.ErrNotExist)
	}
	return s.store.Open(ctx, name)
}
