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
	if err != nil {
		return nil, err
	}
	cfg.Dir = dir
	tree := secrets.NewTree(f.secrets, top)
	cfg.Admit = func(_, path string, _ fs.FileInfo) error {
		if tree.Withholds(path) {
			return secrets.ErrWithheld
		}
		return fileguard.CheckPath(path)
	}
	cfg.OnSkipped = transfer.ReportSkipped(f.log, dir, "to copy a whole tree, use zyre publish --archive or zyre track --archive")
	for i, link := range cfg.Links {
		cfg.Links[i] = console.ExpandHome(link)
	}
	return f.get(cfg)
}

// inbox opens a destination directory, creating it if necessary.
func (f *storeSet) inbox(dir string) (*clientInbox, error) {
	if err := fileguard.CheckPath(dir); err != nil {
		return nil, err
	}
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
	if f.inboxes == nil {
		f.inboxes = map[string]*clientInbox{}
	}
	f.inboxes[name] = in
	return in, nil
}

func (f *storeSet) get(cfg filestore.Config) (*publishedDir, error) {
	name, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	if s := f.open[name]; s != nil {
		return s, nil
	}
	cfg.Logger = f.log
	s, err := openPublishedDir(cfg, name)
	if err != nil {
		return nil, err
	}
	if f.open == nil {
		f.open = map[string]*publishedDir{}
	}
	f.open[name] = s
	return s, nil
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
