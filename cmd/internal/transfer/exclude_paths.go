package transfer

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/cmd/internal/console"
	"github.com/zyremesh/go-zyre/internal/base/disk"
)

// A pattern with a slash can be read as a name below the source, or as a path that leads through the source.
// Guessing wrong would send a file that the user has excluded, so all readings apply.

// Below returns the patterns for a source directory: each one as it was written, and in its other readings.
func (l *Exclusions) Below(source string) Exclusions {
	all := slices.Clone(*l)
	for _, e := range *l {
		if !e.IsAnchored {
			continue
		}
		globs := slices.Concat(e.afterSource(source), e.resolvedIn(source))
		slices.Sort(globs)
		for _, glob := range slices.Compact(globs) {
			if glob != e.Glob && doublestar.ValidatePattern(glob) { // Braces may have spanned the segments.
				all = append(all, exclusion{Glob: glob, IsAnchored: true, IsForDirs: e.IsForDirs})
			}
		}
	}
	return all
}

// Check returns an error if a pattern that makes sense as a name below the source leaves out all of the source in
// another reading, as app/* does for a directory app with a subdirectory app.
func (l *Exclusions) Check(source string) error {
	isAll := func(e exclusion) bool { return !e.IsForDirs && slices.Contains([]string{"*", "**", "**/*"}, e.Glob) }
	for _, e := range *l {
		first, _, _ := strings.Cut(e.Glob, "/")
		isName := !strings.HasPrefix(e.written, "/") && (first == "**" || disk.Exists(filepath.Join(source, first)))
		if readings := (&Exclusions{e}).Below(source); isName && slices.ContainsFunc(readings[1:], isAll) {
			return console.Usagef("--exclude %s would leave out everything in %s: write '/%s' to match only below that directory",
				console.Escape(e.written), console.Escape(source), console.Escape(e.Glob))
		}
	}
	return nil
}

// CheckSyntax returns an error if a pattern was probably written for another tool, and matches nothing in the sources.
func (l *Exclusions) CheckSyntax(sources ...string) error {
	for _, e := range *l {
		if err := console.CheckGlobSyntax("exclude", e.written); err != nil && !slices.ContainsFunc(sources, e.matchesIn) {
			return err
		}
	}
	return nil
}

// matchesIn reports whether the pattern matches a source, or anything in it.
func (e exclusion) matchesIn(source string) bool {
	source = console.ExpandHome(source)
	info, err := os.Stat(source)
	isFound := (&Exclusions{e}).MatchPath(source, err == nil && info.IsDir(), ".")
	readings := (&Exclusions{e}).Below(source)
	_ = fs.WalkDir(os.DirFS(source), ".", func(name string, entry fs.DirEntry, _ error) error { // The transfer reports errors.
		if isFound = isFound || entry != nil && readings.covers(norm.NFC.String(name), entry.IsDir()); isFound {
			return fs.SkipAll
		}
		return nil
	})
	return isFound
}

// MatchPath reports whether the patterns exclude a file or directory that is in no source, or one of the parents in
// its path, by name or by path. The parents that also contain the directory from do not count.
func (l *Exclusions) MatchPath(file string, isDir bool, from string) bool {
	if len(*l) == 0 {
		return false
	}
	from, _ = filepath.Abs(from) // Without a working directory, all parents count.
	for file = filepath.Clean(file); filepath.Dir(file) != file && filepath.Base(file) != ".."; isDir = true {
		siblings := l.Below(filepath.Dir(file))
		if siblings.covers(norm.NFC.String(filepath.Base(file)), isDir) {
			return true
		}
		file = filepath.Dir(file)
		parent, _ := filepath.Abs(file)
		if rel, err := filepath.Rel(parent, from); err == nil && filepath.IsLocal(rel) {
			break
		}
	}
	return false
}

// afterSource returns what remains of the pattern after each way to write the source.
func (e exclusion) afterSource(source string) (globs []string) {
	first, _, _ := strings.Cut(e.Glob, "/")
	isRooted := strings.HasPrefix(e.written, "/")
	// A leading wildcard does not stand for the source in /*/a, in a limit of the depth such as */*, or for ".".
	isAboutContents := isRooted || strings.Trim(e.Glob, "*/") == "" || (filepath.Clean(source) == "." && first != "**")
	if strings.Contains(first, "*") && isAboutContents {
		return nil
	}
	whole, _ := filepath.Abs(source) // Without a working directory, nothing is copied either.
	prefixes := []string{whole, disk.ResolveExisting(source)}
	// /a/b is no relative path, so it begins with the source a only if that is the sole way for it to match.
	if !isRooted || !disk.Exists(filepath.Join(source, first)) {
		prefixes = append(prefixes, filepath.Clean(source), filepath.Base(whole))
	}
	for _, prefix := range prefixes {
		globs = append(globs, cutDirs(e.Glob, strings.TrimPrefix(norm.NFC.String(filepath.ToSlash(prefix)), "/"))...)
	}
	return globs
}

// cutDirs returns what remains of glob after each way in which its first segments match a directory's path.
func cutDirs(glob, dir string) (rests []string) {
	if dir == "" {
		return []string{glob}
	}
	segment, after, hasMore := strings.Cut(glob, "/")
	name, below, _ := strings.Cut(dir, "/")
	switch {
	case hasMore && segment == "**":
		return append(cutDirs(after, dir), cutDirs(glob, below)...)
	case hasMore && (segment == name || doublestar.MatchUnvalidated(segment, name)):
		return cutDirs(after, below)
	}
	return nil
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
		hasName := strings.Trim(dir, "./") != "" // Otherwise, afterSource decides.
		if rel, err := filepath.Rel(top, resolved); err == nil && filepath.IsLocal(rel) {
			globs = append(globs, norm.NFC.String(path.Join(globQuoter.Replace(filepath.ToSlash(rel)), rest)))
		} else if rel, err := filepath.Rel(resolved, top); err == nil && filepath.IsLocal(rel) && hasName {
			// A wildcard comes before the source.
			globs = append(globs, cutDirs(norm.NFC.String(rest), norm.NFC.String(filepath.ToSlash(rel)))...)
		}
	}
	return globs
}

// globQuoter makes a name match only itself.
var globQuoter = strings.NewReplacer(`\`, `\\`, "*", `\*`, "?", `\?`, "[", `\[`, "]", `\]`, "{", `\{`, "}", `\}`)
