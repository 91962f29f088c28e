package chat

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/secrets"
	"github.com/zyremesh/go-zyre/cmd/internal/transfer"
	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
	"github.com/zyremesh/go-zyre/internal/content/fileguard"
)

var errTooManyFiles = fmt.Errorf("there are more than %d files: send fewer at a time, or put them in an archive", talk.MaxBatch)

// A localFile is a file that the user wants to send.
type localFile struct {
	path string
	name string // the slash-separated relative path that receivers see
	size int64
}

// A selection contains the files that the argument of /file or /send refers to.
type selection struct {
	files   []localFile
	skipped int // hidden files, links and special files in directories

	secrets  secrets.Set
	withheld []string // the paths that were left out as secrets
}

// selectFiles resolves paths, globs and directories. It fails if any of them matches nothing.
func selectFiles(argument string, inUse secrets.Set) (selection, error) {
	paths, err := expandPaths(argument)
	if err != nil {
		return selection{}, err
	}
	s := selection{secrets: inUse}
	for _, path := range paths {
		if err := s.addPath(path); err != nil {
			return selection{}, err
		}
	}
	if len(s.files) == 0 && len(s.withheld) > 0 {
		return selection{}, secrets.ErrWithheld
	}
	if len(s.files) == 0 {
		return selection{}, fmt.Errorf("%s contains no files to send (hidden files and links are skipped)", argument)
	}
	return s, nil
}

func (s *selection) size() (total int64) {
	for _, f := range s.files {
		total += f.size
	}
	return total
}

// title returns the escaped name of the only file, or the number of files.
func (s *selection) title() string {
	if len(s.files) == 1 {
		return console.Escape(s.files[0].name)
	}
	return console.Count(len(s.files), "file")
}

func (s *selection) addPath(path string) error {
	abs, err := filepath.Abs(path) // gives "." a name
	if err != nil {
		return err
	}
	if err := cmp.Or(fileguard.CheckPath(path), fileguard.CheckPath(abs)); err != nil {
		return err
	}
	top := filepath.Base(abs)
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		return s.addFile(path, top)
	}
	return fs.WalkDir(os.DirFS(path), ".", func(name string, entry fs.DirEntry, err error) error {
		isHidden := name != "." && err == nil && strings.HasPrefix(entry.Name(), ".")
		switch {
		case err != nil:
			return fmt.Errorf("%s: %w", path, err)
		case isHidden && entry.IsDir():
			s.skipped++
			return fs.SkipDir
		case entry.IsDir() && s.withhold(filepath.Join(path, name)):
			return fs.SkipDir
		case entry.IsDir():
		case isHidden || !entry.Type().IsRegular(): // a link could expose a file outside the directory
			s.skipped++
		default:
			return s.addFile(filepath.Join(path, name), top+"/"+name)
		}
		return nil
	})
}

// withhold records path if it is a secret, and reports whether it is.
func (s *selection) withhold(path string) bool {
	isSecret := s.secrets.IsSecret(path)
	if isSecret {
		s.withheld = append(s.withheld, path)
	}
	return isSecret
}

func (s *selection) addFile(path, name string) error {
	if s.withhold(path) {
		return nil
	}
	size, err := transfer.Publishable(path)
	f := localFile{path: filepath.Clean(path), name: name, size: size}
	switch {
	case err != nil:
		return err
	case slices.Contains(s.files, f):
	case len(s.files) == talk.MaxBatch:
		return errTooManyFiles
	default:
		s.files = append(s.files, f)
	}
	return nil
}

// expandPaths splits an argument into paths, and expands globs. An argument that names an existing file is
// not split, so that names with spaces need no quotes.
func expandPaths(argument string) ([]string, error) {
	whole := typedPath(argument)
	if disk.Exists(whole) {
		return []string{whole}, nil
	}
	var paths, unmatched []string
	for _, word := range splitWords(argument) {
		matches := glob(console.ExpandHome(word))
		if len(matches) == 0 {
			unmatched = append(unmatched, word)
		}
		paths = append(paths, matches...)
	}
	if len(unmatched) == 0 && len(paths) > 0 {
		return paths, nil
	}
	if matches := glob(whole); len(matches) > 0 {
		return matches, nil // as in: my photos/*.jpg
	}
	if len(paths) > 0 {
		whole = unmatched[0]
	}
	return nil, errors.New(whole + ": there is no such file")
}

// glob returns the file with a name, or else the files that match it as a pattern. As in a shell, a wildcard
// does not match a leading dot.
func glob(pattern string) []string {
	if disk.Exists(pattern) {
		return []string{pattern}
	}
	matches, _ := filepath.Glob(pattern) // a malformed pattern is reported as a missing file
	return slices.DeleteFunc(matches, func(match string) bool { return countHidden(match) > countHidden(pattern) })
}

func countHidden(path string) (count int) {
	for element := range strings.SplitSeq(filepath.Clean(path), string(filepath.Separator)) {
		if strings.HasPrefix(element, ".") {
			count++
		}
	}
	return count
}

// splitWords splits at spaces, except inside quotes or, on Unix, after a backslash. A quote inside a word, as
// in Ann's.txt, is an ordinary character.
func splitWords(s string) (words []string) {
	var word strings.Builder
	var quote, previous rune
	isEscaped := false
	for _, r := range s + " " {
		isQuote := r == '"' || r == '\''
		mayOpenQuote := word.Len() == 0 || previous == r // terminals drop it's as 'it'\''s'
		previous = r
		switch {
		case isEscaped:
			word.WriteRune(r)
			isEscaped = false
		case quote != 0 && r == quote:
			quote = 0
		case quote != 0:
			word.WriteRune(r)
		case r == '\\' && filepath.Separator == '/':
			isEscaped = true
		case isQuote && mayOpenQuote:
			quote = r
		case !unicode.IsSpace(r):
			word.WriteRune(r)
		case word.Len() > 0:
			words = append(words, word.String())
			word.Reset()
		}
	}
	if word.Len() > 0 {
		words = append(words, strings.TrimSuffix(word.String(), " ")) // its quote was not closed
	}
	return words
}

// typedPath interprets a path as users enter it: with ~ for the home directory, or with the quotes or
// backslashes that terminals add to a dropped file.
func typedPath(path string) string {
	if disk.Exists(path) {
		return path
	}
	if n := len(path); n > 1 && path[0] == path[n-1] && strings.IndexByte(`'"`, path[0]) >= 0 {
		return console.ExpandHome(path[1 : n-1])
	}
	if filepath.Separator == '/' {
		path = escaped.ReplaceAllString(path, "$1")
	}
	return console.ExpandHome(path)
}

var escaped = regexp.MustCompile(`\\(.)`)
