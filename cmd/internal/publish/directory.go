package publish

import (
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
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
	before := len(p.files) + len(p.dirs.published)
	isSecret := p.Secrets.In(filepath.Clean(dir.at))
	for _, entry := range entries {
		if err := p.addEntry(dir.child(entry.Name()), entry, isSecret); err != nil {
			return err
		}
	}
	p.dirs.add(dirSource{treeEntry: dir}, info, len(p.files)+len(p.dirs.published) == before)
	return nil
}

// addEntry adds one entry of a directory, or records why it is omitted.
func (p *Job) addEntry(e treeEntry, entry fs.DirEntry, isSecret func(string, fs.FileInfo) bool) error {
	if entry.Name() == ".gitignore" && !p.Archive {
		p.ignoreFile = cmp.Or(p.ignoreFile, e.at)
	}
	listed, err := os.Lstat(e.at)
	if err != nil {
		if _, isSkipped := e.from.skips(e.rel, entry.IsDir()); !isSkipped {
			p.left.addError(e.at, err)
		}
		return nil
	}
	switch info, target := p.choose(e, listed, isSecret, &p.left); {
	case info == nil:
	case info.IsDir():
		entries, err := os.ReadDir(e.at)
		if shown := e.at + string(filepath.Separator); err != nil {
			p.left.addError(shown, err)
		} else if len(entries) == 0 && !p.Archive {
			p.left.add(emptyDir, shown, nil)
		}
		return p.addDir(e, info, entries)
	default:
		if info.Mode().Type() != listed.Mode().Type() {
			p.links.followed = append(p.links.followed, e.at)
		}
		p.files = append(p.files, publishedFile{path: e.at, name: e.name, size: info.Size(), target: target, info: info, from: e.from, inDir: true})
	}
	limit := maxPublished
	if p.isLister { // New files are not sent, so they must not stop deletions as soon.
		limit = maxListed
	}
	if max(len(p.files), len(p.dirs.published)) > limit {
		return fmt.Errorf("cannot publish more than %d files or directories: serve the directory with zyre filemq server instead", limit)
	}
	return nil
}

// choose returns what is sent for an entry of a directory: itself, with its target if it is a link, or the file to
// which it leads. Otherwise, it adds the reason to left, and returns nil.
func (p *Job) choose(e treeEntry, info fs.FileInfo, isSecret func(string, fs.FileInfo) bool, left *omissions) (_ fs.FileInfo, target string) {
	why, isSkipped := e.from.skips(e.rel, info.IsDir())
	switch {
	case isSkipped:
	case info.Mode()&(fs.ModeSymlink|fs.ModeIrregular) != 0 && !info.IsDir(): // the latter is a junction on Windows
		target, file, omit := p.resolveLink(e)
		if omit != nil {
			omit(left)
			return nil, ""
		}
		return cmp.Or(file, info), target
	case isSecret(e.at, info):
		why = secretInDir
	case info.IsDir() || info.Mode().IsRegular():
		return info, ""
	default:
		why = specialFile
	}
	if info.IsDir() {
		e.at += string(filepath.Separator)
	}
	left.add(why, e.at, nil)
	return nil, ""
}
