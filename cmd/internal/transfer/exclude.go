package transfer

import (
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/cmd/internal/mirror"
)

// Exclusions are the patterns of --exclude. They implement pflag.Value.
type Exclusions []exclusion

type exclusion struct {
	mirror.Pattern
	written string         // before it was normalized, but with slashes, and without a final one
	nested  *nestedWarning // nil unless only an inner slash anchors the pattern
}

// nestedWarning reports that a pattern such as a/b does not match x/a/b, as it would in rsync.
// All copies of an exclusion share it.
type nestedWarning struct {
	pattern  string    // as the user wrote it
	anyDepth exclusion // the same after **/
	warn     func(text string)
	isDone   atomic.Bool
}

// ExcludeUsage is the help text of --exclude.
const ExcludeUsage = "leave out the files and directories that match `GLOB`; without a slash, it matches at any depth; may be repeated"

// String returns no default for the help.
func (l *Exclusions) String() string { return "" }

// Type names the kind of flag.
func (l *Exclusions) Type() string { return "stringArray" }

// Set adds a pattern.
func (l *Exclusions) Set(pattern string) error {
	// In {/a,b/}, each alternative has its own anchor and readings.
	if list := regexp.MustCompile(`^\{([^{}[\\]*,[^{}[\\]*)\}$`).FindStringSubmatch(pattern); list != nil {
		for alternative := range strings.SplitSeq(list[1], ",") {
			if err := l.Set(strings.TrimSpace(alternative)); err != nil {
				return err
			}
		}
		return nil
	}
	glob, isForDirs := strings.CutSuffix(norm.NFC.String(filepath.ToSlash(pattern)), "/")
	e := exclusion{Glob: strings.TrimPrefix(path.Clean("/"+glob), "/"), IsAnchored: strings.Contains(glob, "/"), IsForDirs: isForDirs}
	e.written = strings.TrimSuffix(filepath.ToSlash(pattern), "/")
	switch {
	case e.Glob == "" || slices.Contains(strings.Split(glob, "/"), ".."):
		return errors.New("the pattern must name something inside the directory, such as '*.log' or build/cache")
	case strings.Count(glob, ",") > mirror.MaxAlternatives:
		return fmt.Errorf("the pattern has more than %d commas: split it into several", mirror.MaxAlternatives)
	case !doublestar.ValidatePattern(e.Glob):
		return errors.New("the pattern is malformed: check its brackets and braces")
	}
	first, _, _ := strings.Cut(glob, "/")
	if e.IsAnchored && !slices.Contains([]string{"", ".", "**"}, first) {
		anyDepth := exclusion{Glob: "**/" + e.Glob, IsAnchored: true, IsForDirs: isForDirs}
		e.nested = &nestedWarning{pattern: filepath.ToSlash(pattern), anyDepth: anyDepth}
	}
	*l = append(*l, e)
	return nil
}

// WarnWith makes Match call warn, once for each pattern, if a name is kept only because it is too deep for
// that pattern. Call it before Match is in use.
func (l *Exclusions) WarnWith(warn func(text string)) {
	for _, e := range *l {
		if e.nested != nil {
			e.nested.warn = warn
		}
	}
}

// Match reports whether a slash-separated name below the source, or one of its parents, is excluded.
// It is safe for concurrent use.
func (l *Exclusions) Match(name string, isDir bool) bool {
	if len(*l) == 0 {
		return false
	}
	name = norm.NFC.String(name)
	if l.covers(name, isDir) {
		return true
	}
	for _, e := range *l {
		e.nested.check(name, isDir)
	}
	return false
}

func (l *Exclusions) covers(name string, isDir bool) bool {
	for ; name != "."; name = path.Dir(name) {
		if slices.ContainsFunc(*l, func(e exclusion) bool { return e.Matches(name, isDir) }) {
			return true
		}
		isDir = true
	}
	return false
}

// Patterns returns the patterns for a mirror.
func (l *Exclusions) Patterns() (all mirror.Patterns) {
	for _, e := range *l {
		all = append(all, e.Pattern)
	}
	return all
}

// check ignores the parents of name, because a walk has visited them first.
func (w *nestedWarning) check(name string, isDir bool) {
	if w == nil || w.warn == nil || w.isDone.Load() {
		return
	}
	if w.anyDepth.Matches(name, isDir) && !w.isDone.Swap(true) {
		w.warn(fmt.Sprintf("--exclude %s does not leave out %s: write '**/%[1]s' to match at any depth, or '/%[1]s' to match only at the top",
			w.pattern, console.Escape(name)))
	}
}
