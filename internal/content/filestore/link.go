package filestore

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk/textfile"
)

// maxTarget limits the first line of a link file, in bytes.
const maxTarget = 4096

// links lists the directories that link files may point into, as absolute paths. They are reopened
// for each file, so that a disk can be mounted later.
type links []string

// openLinks checks that the directories exist.
func openLinks(dirs []string) (links, error) {
	var l links
	for _, dir := range dirs {
		abs, err := filepath.Abs(dir)
		if err != nil {
			return nil, err
		}
		root, err := os.OpenRoot(abs)
		if err != nil {
			return nil, fmt.Errorf("dirstore: link target directory: %w", err)
		}
		if err := root.Close(); err != nil {
			return nil, err
		}
		l = append(l, abs)
	}
	return l, nil
}

var errOutside = errors.New("points outside the directories allowed for links")

// open opens the target of a link file. It follows symbolic links that stay inside the directory.
func (l links) open(target string) (*os.File, stamp, error) {
	if !filepath.IsAbs(target) {
		return nil, stamp{}, errors.New("is not an absolute path")
	}
	for _, dir := range l {
		rel, err := filepath.Rel(dir, target)
		if err != nil || rel == "." || !filepath.IsLocal(rel) {
			continue
		}
		root, err := os.OpenRoot(dir)
		if err != nil {
			return nil, stamp{}, err
		}
		defer root.Close() // the opened file stays open
		return directory{root: root}.open(filepath.ToSlash(rel))
	}
	return nil, stamp{}, errOutside
}

// target returns the path in the first line of a link file.
func (f directory) target(name string) (string, error) {
	file, _, err := f.open(name)
	if err != nil {
		return "", err
	}
	defer file.Close() // opened read-only
	b, err := io.ReadAll(io.LimitReader(file, maxTarget+1))
	if err != nil {
		return "", err
	}
	line, _, _ := strings.Cut(string(textfile.ToUTF8(b)), "\n") // a path may have any bytes
	line, _, _ = strings.Cut(line, "\r")
	switch {
	case len(line) > maxTarget:
		return "", fmt.Errorf("has a first line longer than %d bytes", maxTarget)
	case strings.IndexByte(line, 0) >= 0:
		return "", errors.New("has a zero byte in its first line: save it as UTF-8")
	case line == "":
		return "", errors.New("has no path in its first line")
	}
	return filepath.Clean(line), nil
}
