package publish

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/disk/textfile"
	"github.com/zyremesh/go-zyre/internal/files/treeentry"
)

// A treeEntry locates a file or directory in a published directory.
type treeEntry struct {
	at      string              // its local path
	name    string              // its name at the receivers
	rel     string              // its slash-separated name below the argument
	exclude transfer.Exclusions // the patterns for that argument
}

func (e treeEntry) child(base string) treeEntry {
	return treeEntry{filepath.Join(e.at, base), path.Join(e.name, base), path.Join(e.rel, base), e.exclude}
}

// addDir adds the files in a directory and its subdirectories.
func (p *Job) addDir(dir treeEntry, info fs.FileInfo, entries []fs.DirEntry) error {
	if p.Stay && !p.Mirror {
		p.added.add(dir.at, entries, func(entry fs.DirEntry) bool {
			_, isSkipped := p.skipsName(dir.child(entry.Name()), entry)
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

// skipsName reports whether an entry is left out because of its name.
func (p *Job) skipsName(e treeEntry, entry fs.DirEntry) (why reason, isSkipped bool) {
	switch {
	case e.exclude.Match(e.rel, entry.IsDir()):
		return excluded, true
	case p.Archive:
		return ownState, treeentry.IsState(entry.Name())
	case strings.HasPrefix(entry.Name(), "."):
		return hiddenName, true
	}
	return backupName, textfile.IsLeftover(entry.Name())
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
	switch why, isSkipped := p.skipsName(e, entry); {
	case isSkipped:
		p.left.add(why, shown, nil)
	case err != nil:
		p.left.addError(shown, err)
	case isSecret(at, info), p.Secrets.IsBackup(at):
		p.left.add(secretInDir, shown, nil)
	case entry.IsDir():
		entries, err := os.ReadDir(at)
		if err != nil {
			p.left.addError(shown, err)
		} else if len(entries) == 0 && !p.Archive {
			p.left.add(emptyDir, shown, nil)
		}
		return p.addDir(e, info, entries)
	default:
		p.addFile(at, e.name, info)
	}
	if max(len(p.files), len(p.modes.dirs)) > maxPublished {
		return fmt.Errorf("cannot publish more than %d files or directories: serve the directory with zyre filemq server instead", maxPublished)
	}
	return nil
}

// addFile adds an entry of a directory if it is a regular file, a link to one, or a link that is kept.
func (p *Job) addFile(at, name string, info fs.FileInfo) {
	var err error
	if info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 { // the latter is a junction on Windows
		target, _ := os.Readlink(at) // An empty one is not kept.
		if target = filepath.ToSlash(target); p.links.keeps(name, target) {
			p.files = append(p.files, publishedFile{path: at, name: name, size: int64(len(target)), target: target, info: info, inDir: true})
			return
		}
		info, err = os.Stat(at)
		if isFile := err == nil && info.Mode().IsRegular(); p.Archive && !isFile {
			p.left.add(unsentLink, at, nil)
			return
		}
		if p.Archive && p.leadsToSecret(at) {
			p.left.add(secretInDir, at, nil)
			return
		}
		p.links.followed = append(p.links.followed, console.Escape(at))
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
		p.files = append(p.files, publishedFile{path: at, name: name, size: info.Size(), info: info, inDir: true})
	}
}
