package filemqcmd

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
	"github.com/zyremesh/go-zyre/internal/content/filestore"
	"github.com/zyremesh/go-zyre/internal/content/sourcedirs"
)

// splitPublish parses DIR:/ALIAS, or DIR alone, which is published as /. The slash may be omitted
// unless the whole string is an existing path.
func splitPublish(s string) (dir, alias string, err error) {
	dir = s
	alias = "/"
	least := -1
	if runtime.GOOS == "windows" {
		least = 1 // C:/photos has no alias
	}
	if i := strings.LastIndex(s, ":/"); i > least {
		dir = s[:i]
		alias = s[i+1:]
	} else if i := strings.LastIndexByte(s, ':'); i > max(least, 0) {
		if _, err := os.Stat(s); err != nil {
			dir = s[:i]
			alias = "/" + s[i+1:]
		}
	}
	dir = console.ExpandHome(dir)
	if dir == "" {
		return "", "", fmt.Errorf("expected DIR or DIR:/ALIAS")
	}
	return dir, alias, engine.CheckPath(alias)
}

// storeSet holds a command's open stores, keyed by directory.
type storeSet struct {
	log     *slog.Logger
	open    map[string]*publishedDir
	secrets secrets.Set
	inboxes map[string]*clientInbox
}

// published opens a directory to publish.
func (f *storeSet) published(dir string, cfg filestore.Config) (*publishedDir, error) {
	if f.secrets.IsSecret(dir) {
		return nil, fmt.Errorf("--publish %s: %w", dir, secrets.ErrWithheld)
	}
	top, err := filepath.Abs(dir)
	if err != nil || f.open[top] != nil {
		return f.open[top], err
	}
	cfg.Dir = dir
	cfg.Logger = f.log
	d, tree := &publishedDir{dirs: sourcedirs.Dirs{Root: dir}}, secrets.NewTree(f.secrets, top)
	cfg.AnnouncesModes = true
	cfg.OnDir = d.dirs.Check
	cfg.Admit = func(name, path string, _ fs.FileInfo) error {
		d.dirs.NoteTarget(name, filepath.Join(top, filepath.FromSlash(name)), path)
		if tree.Withholds(path) {
			return secrets.ErrWithheld
		}
		return fileguard.CheckPath(path)
	}
	cfg.OnSkipped = transfer.ReportSkipped(f.log, dir, "to copy a whole tree, use zyre publish --archive or zyre track --archive")
	for i, link := range cfg.Links {
		cfg.Links[i] = console.ExpandHome(link)
	}
	d.Store, err = filestore.Open(cfg)
	if err != nil {
		return nil, err
	}
	f.open[top] = d
	return d, nil
}

// inbox opens a destination directory, creating it if necessary.
func (f *storeSet) inbox(dir string) (*clientInbox, error) {
	if err := disk.MkdirAll(dir, 0o777); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	name, err := filepath.Abs(dir)
	if err != nil || f.inboxes[name] != nil {
		return f.inboxes[name], err
	}
	in, err := openClientInbox(dir, f.log)
	if err != nil {
		return nil, err
	}
	f.inboxes[name] = in
	return in, nil
}

func (f *storeSet) close() error {
	var errs []error
	for _, s := range f.open {
		errs = append(errs, s.Close())
	}
	for _, in := range f.inboxes {
		errs = append(errs, in.Close())
	}
	return errors.Join(errs...)
}
