package filemqcmd

import (
	"cmp"
	"context"
	"strings"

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
}

// Snapshot implements filemq.Source.
func (d *publishedDir) Snapshot(ctx context.Context) (filemq.State, error) {
	st, err := d.Store.Snapshot(ctx)
	return d.withParents(st), err
}

// Changes implements filemq.Source.
func (d *publishedDir) Changes(ctx context.Context, after filemq.Revision) (filemq.State, error) {
	st, err := d.Store.Changes(ctx, after)
	return d.withParents(st), err
}

func (d *publishedDir) withParents(st filemq.State) filemq.State {
	for i, e := range st.Entries {
		// The published directory itself is the first parent.
		st.Entries[i].Modes = disk.WithParentModes("root/"+e.Path, d.dirs.FileModes(e.Path, e.Modes), func(dir string) (disk.Access, bool) {
			_, name, _ := strings.Cut(dir, "/")
			return d.dirs.Get(cmp.Or(name, "."))
		})
	}
	return st
}
