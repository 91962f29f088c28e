package transfer

import (
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/disk"
)

// A pattern with a slash can be read as a name below the source, or as a path that leads through the source.
// Guessing wrong would send a file that the user has excluded, so all readings apply.

// Below returns the patterns for a source directory: each one as it was written, and in its other readings.
func (l *Exclusions) Below(source string) Exclusions {
	all := slices.Clone(*l)
	for _, e := range *l {
		if !e.isAnchored {
			continue
		}
		globs := slices.Concat(e.afterSource(source), e.resolvedIn(source))
		slices.Sort(globs)
		for _, glob := range slices.Compact(globs) {
			if glob != e.glob && doublestar.ValidatePattern(glob) { // Braces may have spanned the segments.
				all = append(all, exclusion{glob: glob, isAnchored: true, isForDirs: e.isForDirs})
			}
		}
	}
	return all
}

// MatchPath reports whether the patterns exclude a file or directory that is in no source, by its name or its path.
func (l *Exclusions) MatchPath(file string, isDir bool) bool {
	if len(*l) == 0 {
		return false
	}
	file = filepath.Clean(file)
	name := filepath.Base(file)
	if name == "." || name == ".." || filepath.Dir(file) == file {
		return false
	}
	siblings := l.Below(filepath.Dir(file))
	return siblings.covers(norm.NFC.String(name), isDir)
}

// afterSource returns what remains of the pattern after each way to write the source.
func (e exclusion) afterSource(source string) (globs []string) {
	whole, _ := filepath.Abs(source) // Without a working directory, nothing is copied either.
	prefixes := []string{whole, disk.ResolveExisting(source)}
	// /a/b is no relative path, so it begins with the source a only if that is the sole way for it to match.
	first, _, _ := strings.Cut(e.glob, "/")
	if !strings.HasPrefix(e.written, "/") || !disk.Exists(filepath.Join(source, first)) {
		prefixes = append(prefixes, filepath.Clean(source), filepath.Base(whole))
	}
	for _, prefix := range prefixes {
		if rest, ok := cutDirs(e.glob, strings.TrimPrefix(norm.NFC.String(filepath.ToSlash(prefix)), "/")); ok {
			globs = append(globs, rest)
		}
	}
	return globs
}

// cutDirs removes the segments that match a directory's path from the start of glob. The first one must be literal,
// or else */a would match the a of every source.
func cutDirs(glob, dir string) (rest string, ok bool) {
	for i, name := range strings.Split(dir, "/") {
		segment, after, hasMore := strings.Cut(glob, "/")
		if i > 0 && segment == "**" && hasMore {
			return glob, true
		}
		isWildcardMatch := i > 0 && doublestar.MatchUnvalidated(segment, name)
		if !hasMore || (segment != name && !isWildcardMatch) {
			return "", false
		}
		glob = after
	}
	return glob, true
}

// resolvedIn reads the directories of the pattern as a path on this host, and as one below the source. It returns
// the names below the source to which their symbolic links lead.
func (e exclusion) resolvedIn(source string) (globs []string) {
	top := disk.ResolveExisting(source)
	for _, written := range []string{console.ExpandHome(e.written), top + "/" + e.written} {
		dir, rest := path.Split(filepath.ToSlash(written))
		for dir != "" && !disk.Exists(dir) { // It has wildcards, or is yet to be created.
			parent, last := path.Split(strings.TrimRight(dir, "/"))
			rest = last + "/" + rest
			dir = parent
		}
		resolved, err := disk.RealPath(dir + ".")
		if err != nil {
			continue
		}
		hasName := strings.Trim(dir, "./") != "" // See cutDirs.
		if rel, err := filepath.Rel(top, resolved); err == nil && filepath.IsLocal(rel) {
			globs = append(globs, norm.NFC.String(path.Join(globQuoter.Replace(filepath.ToSlash(rel)), rest)))
		} else if rel, err := filepath.Rel(resolved, top); err == nil && filepath.IsLocal(rel) && hasName {
			// A wildcard comes before the source.
			if glob, ok := cutDirs(norm.NFC.String("./"+rest), norm.NFC.String("./"+filepath.ToSlash(rel))); ok {
				globs = append(globs, glob)
			}
		}
	}
	return globs
}

// globQuoter makes a name match only itself.
var globQuoter = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "]", `\]`, "{", `\{`, "}", `\}`)
