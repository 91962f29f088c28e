package transfer

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/disk"
)

// maxAlternatives limits the commas in a pattern, because each pair of braces multiplies the time to match it.
const maxAlternatives = 32

// Exclusions are the patterns of --exclude. They implement pflag.Value.
type Exclusions []exclusion

type exclusion struct {
	glob       string
	isAnchored bool // it matches the whole name below the source, and not only the last segment
	isForDirs  bool
}

// ExcludeUsage is the help text of --exclude.
const ExcludeUsage = "leave out the files and directories that match `GLOB`; without a slash, it matches at any depth; may be repeated"

// String returns no default for the help.
func (l *Exclusions) String() string { return "" }

// Type names the kind of flag.
func (l *Exclusions) Type() string { return "stringArray" }

// Set adds a pattern.
func (l *Exclusions) Set(pattern string) error {
	glob, isForDirs := strings.CutSuffix(norm.NFC.String(filepath.ToSlash(pattern)), "/")
	e := exclusion{glob: strings.TrimPrefix(path.Clean("/"+glob), "/"), isAnchored: strings.Contains(glob, "/"), isForDirs: isForDirs}
	switch {
	case e.glob == "" || slices.Contains(strings.Split(glob, "/"), ".."):
		return errors.New("the pattern must name something inside the directory, such as '*.log' or build/cache")
	case strings.Count(glob, ",") > maxAlternatives:
		return fmt.Errorf("the pattern has more than %d commas: split it into several", maxAlternatives)
	case !doublestar.ValidatePattern(e.glob):
		return errors.New("the pattern is malformed: check its brackets and braces")
	}
	*l = append(*l, e)
	return nil
}

// Below returns the patterns for a source directory. One that begins with the path or the name of that directory
// is meant relative to it, unless the directory has such an entry.
func (l *Exclusions) Below(source string) Exclusions {
	whole, _ := filepath.Abs(source) // Without a working directory, nothing is copied either.
	all := slices.Clone(*l)
	for i, e := range all {
		first, _, _ := strings.Cut(e.glob, "/")
		for _, prefix := range []string{whole, filepath.Clean(source), filepath.Base(whole)} {
			rest, hasPrefix := strings.CutPrefix(e.glob, strings.TrimPrefix(filepath.ToSlash(prefix), "/")+"/")
			if hasPrefix && !disk.Exists(filepath.Join(source, first)) {
				all[i].glob = rest
				break
			}
		}
	}
	return all
}

// Match reports whether a slash-separated name below the source, or one of its parents, is excluded.
func (l *Exclusions) Match(name string, isDir bool) bool {
	if len(*l) == 0 {
		return false
	}
	for name = norm.NFC.String(name); name != "."; name = path.Dir(name) {
		if slices.ContainsFunc(*l, func(e exclusion) bool { return e.matches(name, isDir) }) {
			return true
		}
		isDir = true
	}
	return false
}

func (e exclusion) matches(name string, isDir bool) bool {
	if !e.isAnchored {
		name = path.Base(name)
	}
	return (isDir || !e.isForDirs) && doublestar.MatchUnvalidated(e.glob, name)
}
