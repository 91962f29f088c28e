package menu

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// errNoMatch is returned for a pattern that matches nothing.
var errNoMatch = errors.New("no file matches")

// glob returns the paths that a pattern matches, sorted within each directory. A path that has no wildcard, or
// that exists, is returned unchanged.
//
// As is usual on Windows, case is ignored, brackets have no meaning, and a final ".*" also matches names
// without a dot. Wildcards do not match hidden files, unless the pattern of the name begins with a dot.
func glob(pattern string) ([]string, error) {
	if !hasWildcard(pattern) || disk.Exists(pattern) {
		return []string{pattern}, nil
	}
	volume := filepath.VolumeName(pattern)
	paths, err := expandBelow(volume, pattern[len(volume):])
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", pattern, err)
	case len(paths) == 0:
		return nil, fmt.Errorf("%w %s", errNoMatch, pattern)
	}
	return paths, nil
}

// hasWildcard ignores the volume, which may begin with `\\?\`.
func hasWildcard(path string) bool {
	return strings.ContainsAny(path[len(filepath.VolumeName(path)):], "*?")
}

// separators are the characters that end the name of a directory.
const separators = "/" + string(filepath.Separator)

// expandBelow returns the existing paths that consist of prefix and a match of pattern.
func expandBelow(prefix, pattern string) ([]string, error) {
	wild := strings.IndexAny(pattern, "*?")
	if wild < 0 {
		if !disk.Exists(prefix + pattern) {
			return nil, nil
		}
		return []string{prefix + pattern}, nil
	}
	start := strings.LastIndexAny(pattern[:wild], separators) + 1
	end := len(pattern)
	if i := strings.IndexAny(pattern[wild:], separators); i >= 0 {
		end = wild + i
	}
	dir := prefix + pattern[:start]
	names, err := matchingNames(dir, pattern[start:end])
	if err != nil {
		return nil, err
	}
	rest := pattern[end:]
	var paths []string
	for _, name := range names {
		if rest != "" && !disk.IsDir(dir+name) {
			continue
		}
		found, err := expandBelow(dir+name, rest)
		if err != nil {
			return nil, err
		}
		paths = append(paths, found...)
	}
	return paths, nil
}

// matchingNames returns the names in a directory that match a pattern without separators.
func matchingNames(dir, pattern string) ([]string, error) {
	entries, err := os.ReadDir(filepath.Clean(dir))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	matcher, err := compilePattern(pattern)
	if err != nil {
		return nil, err
	}
	wantsHidden := strings.HasPrefix(pattern, ".")
	var names []string
	for _, entry := range entries {
		if !matcher.MatchString(entry.Name()) {
			continue
		}
		hidden := strings.HasPrefix(entry.Name(), ".") || hasHiddenAttribute(entry)
		if wantsHidden || !hidden {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// compilePattern translates the pattern of a name to a regular expression.
func compilePattern(pattern string) (*regexp.Regexp, error) {
	extension := ""
	if stem, ok := strings.CutSuffix(pattern, ".*"); ok && stem != "" {
		pattern = stem
		extension = `(\..*)?`
	}
	text := strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(pattern))
	return regexp.Compile("(?is)^" + text + extension + "$")
}
