package files

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/disk/textfile"
)

// addDir adds the files in a directory and its subdirectories. name is its name at the receivers.
func (p *publishJob) addDir(dir, name string, entries []fs.DirEntry) error {
	if p.Stay {
		p.added.add(dir, entries)
	}
	before := len(p.files) + len(p.modes.dirs)
	isSecret := p.Secrets.In(filepath.Clean(dir))
	for _, entry := range entries {
		if err := p.addEntry(filepath.Join(dir, entry.Name()), path.Join(name, entry.Name()), entry, isSecret); err != nil {
			return err
		}
	}
	p.modes.add(dir, name, len(p.files)+len(p.modes.dirs) == before)
	return nil
}

// addEntry adds one entry of a directory, or records why it is omitted.
func (p *publishJob) addEntry(at, name string, entry fs.DirEntry, isSecret func(string, fs.FileInfo) bool) error {
	info, err := os.Lstat(at)
	shown := at
	if entry.IsDir() {
		shown += string(filepath.Separator)
	}
	if entry.Name() == ".gitignore" {
		p.ignoreFile = cmp.Or(p.ignoreFile, at)
	}
	switch {
	case strings.HasPrefix(entry.Name(), "."):
		p.left.add(hiddenName, shown, nil)
	case textfile.IsLeftover(entry.Name()):
		p.left.add(backupName, shown, nil)
	case err != nil:
		p.left.addError(shown, err)
	case isSecret(at, info):
		p.left.add(secretInDir, shown, nil)
	case entry.IsDir():
		entries, err := os.ReadDir(at)
		if err != nil {
			p.left.addError(shown, err)
		} else if len(entries) == 0 {
			p.left.add(emptyDir, shown, nil)
		}
		return p.addDir(at, name, entries)
	default:
		p.addFile(at, name, info)
	}
	if max(len(p.files), len(p.modes.dirs)) > maxPublished {
		return fmt.Errorf("cannot publish more than %d files or directories: serve the directory with zyre filemq server instead", maxPublished)
	}
	return nil
}

// addFile adds an entry of a directory if it is a regular file, or a link to one.
func (p *publishJob) addFile(at, name string, info fs.FileInfo) {
	var err error
	if info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 { // the latter is a junction on Windows
		info, err = os.Stat(at)
	}
	switch {
	case errors.Is(err, fs.ErrPermission):
		p.left.addError(at, err)
	case err != nil:
		p.left.add(brokenLink, at, nil)
	case info.IsDir():
		p.left.add(dirLink, at, nil)
	case !info.Mode().IsRegular():
		p.left.add(specialFile, at, nil)
	default:
		p.files = append(p.files, publishedFile{path: at, name: name, size: info.Size(), inDir: true})
	}
}
