package files

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/internal/textfile"
)

// maxPublished bounds the files of one publish command.
const maxPublished = 10_000

// publishedFile is a file and its name for receivers.
type publishedFile struct {
	path string
	name string
	size int64 // when the command started
}

// take checks the arguments, before any peer hears of the files.
func (p *publishJob) take(args []string) error {
	if p.wait < 0 {
		return cli.Usagef("--wait %v: must not be negative", p.wait)
	}
	name := p.as
	switch {
	case name != "" && len(args) > 1:
		return cli.Usagef("--as %q names one file or folder, but got %d of them", name, len(args))
	case len(args) == 2:
		info, err := os.Stat(cli.ExpandHome(args[1]))
		switch {
		case err != nil && !strings.HasSuffix(args[1], "/"):
			name, args = args[1], args[:1]
		case err == nil && info.IsDir() && !strings.HasSuffix(args[1], "/"):
			return cli.Usagef("%q is a folder here: write %[1]s/ to publish it too, or --as %[1]s to name the file so", args[1])
		}
	}
	if strings.HasPrefix(name, "/") {
		return cli.Usagef("publish as %q: the name is a path in the inboxes of others, and must not begin with a slash", name)
	}
	for _, arg := range args {
		if err := p.add(cli.ExpandHome(arg), name); err != nil {
			return err
		}
	}
	paths := map[string]string{}
	for _, f := range p.files {
		if other, taken := paths[f.name]; taken {
			return cli.Usagef("%s and %s would both be %q at the receivers: publish one of them with --as", other, f.path, f.name)
		}
		paths[f.name] = f.path
	}
	return nil
}

// add adds a file, or the files in a folder, under name or its own name.
func (p *publishJob) add(source, name string) error {
	if name == "" {
		whole, err := filepath.Abs(source) // "." has a name too
		if err != nil {
			return err
		}
		name = filepath.Base(whole)
	}
	if info, err := os.Stat(source); source == "" || err != nil || !info.IsDir() {
		size, err := Publishable(source)
		p.files = append(p.files, publishedFile{source, name, size})
		return err
	}
	before := len(p.files)
	err := filepath.WalkDir(source, func(at string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case at == source:
			return nil
		case textfile.IsLeftover(entry.Name()) && entry.IsDir():
			return fs.SkipDir
		case textfile.IsLeftover(entry.Name()) || !isFile(at):
			return nil
		case len(p.files) == maxPublished:
			return fmt.Errorf("%s has more than %d files: serve the folder with zyre filemq server", source, maxPublished)
		}
		size, err := Publishable(at)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(source, at)
		p.files = append(p.files, publishedFile{at, path.Join(name, filepath.ToSlash(rel)), size})
		return err
	})
	if err == nil && len(p.files) == before {
		err = fmt.Errorf("%s has no files to publish; hidden files and backups are left out", source)
	}
	return err
}

// isFile reports whether path is a regular file, or a link to one.
func isFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// count returns how many files are published: each file counts once for each group.
func (p *publishJob) count() int { return len(p.files) * len(p.groups) }

func (p *publishJob) size() (sum int64) {
	for _, f := range p.files {
		sum += f.size
	}
	return sum
}

// title names the file, or says how many there are.
func (p *publishJob) title() string {
	if len(p.files) == 1 {
		return p.files[0].name
	}
	return fmt.Sprintf("%d files", len(p.files))
}

// Publishable returns the size of a file, or an error if it cannot be published.
func Publishable(file string) (size int64, err error) {
	info, err := os.Stat(file)
	switch {
	case file == "":
		return 0, errors.New("the name of the file is empty")
	case errors.Is(err, fs.ErrNotExist):
		return 0, fmt.Errorf("%s: there is no such file", file)
	case err != nil:
		return 0, err
	case info.IsDir():
		return 0, fmt.Errorf("%s is a folder: want a file", file)
	case !info.Mode().IsRegular():
		return 0, fmt.Errorf("%s is not a regular file", file)
	}
	return info.Size(), nil
}
