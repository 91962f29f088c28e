package fileguard

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"path/filepath"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/filemq/engine"
)

// Obstacles are what prevents the creation of a name: a file that has the name of a directory, or a
// directory that has the name of a file, with everything in it.
type Obstacles struct {
	Files []string
	Dirs  []string // each one comes before those in it
}

// Obstacles returns the obstacles to a new file or directory. The error is ErrForeign unless all are
// directories, files and links that the sender owns.
func (r Rule) Obstacles(name string, isDir bool) (o Obstacles, err error) {
	for i := 0; i <= len(name); i++ {
		isLast := i == len(name)
		if !isLast && name[i] != '/' {
			continue
		}
		info, err := r.Lstat(name[:i])
		switch {
		case isMissing(err):
			return o, nil
		case err != nil:
			return o, err
		case info.IsDir() == (isDir || !isLast):
			continue
		case !info.IsDir():
			err = r.addObstacle(&o, name[:i], info.Mode())
			return o, err
		}
		err = fs.WalkDir(r.root.FS(), name, func(name string, entry fs.DirEntry, err error) error {
			if err != nil {
				return err
			}
			return r.addObstacle(&o, r.SpellingOf(name), entry.Type())
		})
		return o, err
	}
	return o, nil
}

func (r Rule) addObstacle(o *Obstacles, name string, mode fs.FileMode) error {
	isDeliveredLink := mode.Type() == fs.ModeSymlink && r.Get(name).MayBeLink()
	switch {
	case mode.IsDir():
		o.Dirs = append(o.Dirs, name)
	case (mode.IsRegular() || isDeliveredLink) && r.owns(name):
		o.Files = append(o.Files, name)
	default:
		return ErrForeign
	}
	return nil
}

// Clear removes the obstacles, and deletes no file unless all of them may go. release must remove a
// directory if it is empty, and the store has created it for the sender. remove must call Remove.
func (r Rule) Clear(ctx context.Context, o Obstacles, release func(dir string), remove func(file string) error) error {
	for _, file := range o.Files {
		if _, err := r.Check(ctx, file, engine.SHA256{}, r.ReadDigest); err != nil {
			return err
		}
	}
	used := r.usedDirs(o)
	for i := len(o.Dirs) - 1; i >= 0; i-- {
		if dir := o.Dirs[i]; !used[norm.NFC.String(dir)] {
			if release(dir); !r.Missing(dir) {
				return ErrForeign
			}
		}
	}
	for _, file := range o.Files {
		if err := remove(file); err != nil {
			return err
		}
	}
	for i := len(o.Dirs) - 1; i >= 0; i-- {
		if release(o.Dirs[i]); r.IsDir(o.Dirs[i]) {
			if err := r.root.Remove(filepath.FromSlash(o.Dirs[i])); !errors.Is(err, fs.ErrNotExist) && err != nil {
				return err
			}
		}
	}
	return nil
}

// usedDirs returns the directories to which the sender has delivered files, in normalization form C. They
// may be empty by now, for example because a command has moved the files.
func (r Rule) usedDirs(o Obstacles) map[string]bool {
	if len(o.Dirs) == 0 {
		return nil
	}
	used := map[string]bool{}
	for _, receipt := range r.All() {
		dir := norm.NFC.String(path.Dir(receipt.Name))
		if used[dir] || !r.owns(receipt.Name) {
			continue
		}
		for ; dir != "."; dir = path.Dir(dir) {
			used[dir] = true
		}
	}
	return used
}

// Remove deletes one of Obstacles.Files, and its receipt.
func (r Rule) Remove(ctx context.Context, name string) error {
	if err := r.Discard(ctx, name); err != nil {
		return err
	}
	return r.Put(Receipt{Name: name})
}

// Discard deletes a file of the sender, and keeps its receipt.
func (r Rule) Discard(ctx context.Context, name string) error {
	guard := r.deletionGuard(ctx, name)
	err := r.Store.DeleteWith(name, time.Now(), Terms{Guard: guard})
	if err == nil && !r.Missing(name) { // After a crash, the store may not have found the file yet.
		if err = guard(engine.SHA256{}, false); err == nil {
			err = r.root.Remove(filepath.FromSlash(name))
		}
	}
	return err
}
