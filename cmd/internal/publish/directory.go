package publish

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
)

// A treeEntry locates a file or directory in a published directory.
type treeEntry struct {
	at   string // its local path
	name string // its name at the receivers
	rel  string // its slash-separated name below the argument
	from *argument
}

func (e treeEntry) child(base string) treeEntry {
	return treeEntry{filepath.Join(e.at, base), path.Join(e.name, base), path.Join(e.rel, base), e.from}
}

// addDir adds the files in a directory and its subdirectories.
func (p *Job) addDir(dir treeEntry, info fs.FileInfo, entries []fs.DirEntry) error {
	if p.Stay && !p.Mirror {
		p.added.add(dir.at, entries, func(entry fs.DirEntry) bool {
			_, isSkipped := dir.from.skips(dir.child(entry.Name()).rel, entry.IsDir())
			return !isSkipped
		})
	}
	before := len(p.files) + len(p.modes.dirs)
	isSecret := p.Secrets.In(filepath.Clean(dir.at))
	for _, entry := range entries {
		if err := p.addEntry(dir.child(entry.Name()), entry, isSecret); err != nil {
			return err
		}
	}
	p.modes.add(dir.at, dir.name, info, len(p.files)+len(p.modes.dirs) == before)
	return nil
}

// addEntry adds one entry of a directory, or records why it is omitted.
func (p *Job) addEntry(e treeEntry, entry fs.DirEntry, isSecret func(string, fs.FileInfo) bool) error {
	at := e.at
	info, err := os.Lstat(at)
	shown := at
	if entry.IsDir() {
		shown += string(filepath.Separator)
	}
	if entry.Name() == ".gitignore" && !p.Archive {
		p.ignoreFile = cmp.Or(p.ignoreFile, at)
	}
	switch why, isSkipped := e.from.skips(e.rel, entry.IsDir()); {
	case isSkipped:
		p.left.add(why, shown, nil)
	case err != nil:
		p.left.addError(shown, err)
	case info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 && !info.IsDir(): // the latter is a junction on Windows
		p.addLink(e, info)
	case isSecret(at, info):
		p.left.add(secretInDir, shown, nil)
	case info.IsDir():
		entries, err := os.ReadDir(at)
		if err != nil {
			p.left.addError(shown, err)
		} else if len(entries) == 0 && !p.Archive {
			p.left.add(emptyDir, shown, nil)
		}
		return p.addDir(e, info, entries)
	default:
		p.addFile(e, info)
	}
	if max(len(p.files), len(p.modes.dirs)) > maxPublished {
		return fmt.Errorf("cannot publish more than %d files or directories: serve the directory with zyre filemq server instead", maxPublished)
	}
	return nil
}

// addLink adds a symbolic link as a link, or as the file to which it leads, or records why it is omitted.
func (p *Job) addLink(e treeEntry, link fs.FileInfo) {
	switch target, file, omit := p.resolveLink(e); {
	case omit != nil:
		omit(&p.left)
	case file != nil:
		p.links.followed = append(p.links.followed, console.Escape(e.at))
		p.addFile(e, file)
	default:
		p.files = append(p.files, publishedFile{path: e.at, name: e.name, size: int64(len(target)), target: target, info: link, from: e.from, inDir: true})
	}
}

// addFile adds an entry of a directory if it is a regular file.
func (p *Job) addFile(e treeEntry, info fs.FileInfo) {
	if !info.Mode().IsRegular() {
		p.left.add(specialFile, e.at, nil)
		return
	}
	p.files = append(p.files, publishedFile{path: e.at, name: e.name, size: info.Size(), info: info, from: e.from, inDir: true})
}
