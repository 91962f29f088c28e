package filemqcmd

import (
	"context"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/internal/disk"
	"github.com/zyremesh/go-zyre/internal/files/sourcedirs"
	"github.com/zyremesh/go-zyre/internal/hooks"
)

// A publishedDir is a directory of "zyre filemq server". It announces the modes of its files and directories, so
// that clients can keep the private ones private.
type publishedDir struct {
	*dirstore.Store
	dirs sourcedirs.Dirs

	mu       sync.Mutex
	outdated context.Context    // guarded by mu; ends when a directory gets another mode
	outdate  context.CancelFunc // guarded by mu
}

func openPublishedDir(cfg dirstore.Config) (d *publishedDir, err error) {
	d = &publishedDir{dirs: sourcedirs.Dirs{Root: cfg.Dir}}
	d.outdated, d.outdate = context.WithCancel(context.Background())
	hooks.Of(&cfg).AnnouncesModes = true
	hooks.Of(&cfg).OnDir = d.checkDir
	d.Store, err = dirstore.Open(cfg)
	return d, err
}

func (d *publishedDir) checkDir(name string) {
	if !d.dirs.Check(name) {
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.outdate()
	d.outdated, d.outdate = context.WithCancel(context.Background())
}

// A mountedDir is the source of one mount. Only one goroutine may call Snapshot and Changes.
type mountedDir struct {
	*publishedDir
	snapshotOutdated context.Context
}

// Snapshot implements filemq.Source.
func (m *mountedDir) Snapshot(ctx context.Context) (filemq.State, error) {
	m.mu.Lock()
	m.snapshotOutdated = m.outdated
	m.mu.Unlock()
	st, err := m.Store.Snapshot(ctx)
	return m.withParents(st), err
}

// Changes implements filemq.Source. It requests a new snapshot when a directory has got another mode.
func (m *mountedDir) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	stop := context.AfterFunc(m.snapshotOutdated, cancel)
	st, err := m.Store.Changes(ctx, after)
	if !stop() {
		return filemq.State{}, filemq.ErrRevision
	}
	return m.withParents(st), err
}

func (m *mountedDir) withParents(st filemq.State) filemq.State {
	for i, e := range st.Entries {
		st.Entries[i].Modes = disk.WithParentModes(e.Path, e.Modes, m.dirs.Get)
	}
	return st
}
