package filemqcmd

import (
	"cmp"
	"context"
	"io/fs"
	"path/filepath"
	"strings"
	"sync"

	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/sourcedirs"
)

// A publishedDir is a directory of "zyre filemq server". It announces the modes of its files and directories, so
// that clients can keep the private ones private.
type publishedDir struct {
	*filestore.Store
	dirs sourcedirs.Dirs

	mu       sync.Mutex
	outdated context.Context    // guarded by mu; ends when a directory gets another mode
	outdate  context.CancelFunc // guarded by mu
}

// openPublishedDir opens cfg.Dir, whose absolute path is top.
func openPublishedDir(cfg filestore.Config, top string) (d *publishedDir, err error) {
	d = &publishedDir{dirs: sourcedirs.Dirs{Root: cfg.Dir}}
	d.outdated, d.outdate = context.WithCancel(context.Background())
	cfg.AnnouncesModes = true
	cfg.OnDir = d.checkDir
	admit := cfg.Admit
	cfg.Admit = func(name, path string, info fs.FileInfo) error {
		d.dirs.NoteTarget(name, filepath.Join(top, filepath.FromSlash(name)), path)
		return admit(name, path, info)
	}
	d.Store, err = filestore.Open(cfg)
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
		// The published directory itself is the first parent.
		st.Entries[i].Modes = disk.WithParentModes("root/"+e.Path, m.dirs.FileModes(e.Path, e.Modes), func(dir string) (disk.Access, bool) {
			_, name, _ := strings.Cut(dir, "/")
			return m.dirs.Get(cmp.Or(name, "."))
		})
	}
	return st
}
