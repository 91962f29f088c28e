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
	"time"

	"github.com/zyremesh/go-zyre/filemq/dirstore"
	"github.com/zyremesh/go-zyre/filemq/engine"
	"github.com/zyremesh/go-zyre/internal/app/console"
	"github.com/zyremesh/go-zyre/internal/disk/durable"
)

// splitPublish reads DIR:/ALIAS, or DIR alone, which is published as /. The slash may be
// missing if there is no folder of the whole name.
func splitPublish(s string) (dir, alias string, err error) {
	dir, alias = s, "/"
	least := -1
	if runtime.GOOS == "windows" {
		least = 1 // C:/photos has no alias
	}
	if i := strings.LastIndex(s, ":/"); i > least {
		dir, alias = s[:i], s[i+1:]
	} else if i := strings.LastIndexByte(s, ':'); i > max(least, 0) {
		if _, err := os.Stat(s); err != nil {
			dir, alias = s[:i], "/"+s[i+1:]
		}
	}
	dir = console.ExpandHome(dir)
	if dir == "" {
		return "", "", fmt.Errorf("want DIR or DIR:/ALIAS")
	}
	return dir, alias, engine.CheckPath(alias)
}

// folders has the open stores of a command, by their folders.
type folders struct {
	log  *slog.Logger
	open map[string]*dirstore.Store
}

// published opens a folder to publish from.
func (f *folders) published(dir string, cfg dirstore.Config) (*dirstore.Store, error) {
	cfg.Dir = dir
	for i, folder := range cfg.Links {
		cfg.Links[i] = console.ExpandHome(folder)
	}
	return f.get(cfg)
}

// inbox opens a folder to deliver to, and creates it if necessary.
func (f *folders) inbox(dir string) (*dirstore.Store, error) {
	if err := durable.MkdirAll(dir, 0o777); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, err
	}
	// Only this program writes there, so changes are complete at once.
	return f.get(dirstore.Config{Dir: dir, Quiet: -time.Nanosecond})
}

func (f *folders) get(cfg dirstore.Config) (*dirstore.Store, error) {
	name, err := filepath.Abs(cfg.Dir)
	if err != nil {
		return nil, err
	}
	if s := f.open[name]; s != nil {
		return s, nil
	}
	cfg.Logger = f.log
	s, err := dirstore.Open(cfg)
	if err != nil {
		return nil, err
	}
	if f.open == nil {
		f.open = map[string]*dirstore.Store{}
	}
	f.open[name] = s
	return s, nil
}

// close closes all of them.
func (f *folders) close() error {
	var errs []error
	for _, s := range f.open {
		errs = append(errs, s.Close())
	}
	return errors.Join(errs...)
}
