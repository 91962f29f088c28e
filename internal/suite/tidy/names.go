package tidy

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

var (
	// sourceName matches the name of a source file, with or without directories.
	sourceName = regexp.MustCompile(`^[\w.-]+(/[\w.-]+)*\.(go|tsx?|md)$`)
	// plainPath matches a path of several parts.
	plainPath = regexp.MustCompile(`^[\w.-]+(/[\w.-]+)+/?$`)
	// lookalike matches names that only look like paths of the repository: files in the user's configuration
	// directory, and the services of leases. Add others as needed.
	lookalike = regexp.MustCompile(`^(zyre|lease)/[\w.]+/?$|^zyre/(chat|roster)/`)
	// functionRow matches a row of a table that begins with a file and its functions.
	functionRow = regexp.MustCompile("^\\| `([\\w./]+\\.(?:go|tsx?))` \\| ([^|]+) \\|")
)

// Names reports references in the documentation to things that do not exist. In backquotes, it checks paths,
// tests, fuzzers, benchmarks, and the functions beside a file in a table. In backquotes and in blocks, it
// checks the commands go, make and .ci/run.
func Names(t *Tree) []Finding {
	var found []Finding
	known := t.declared()
	for _, page := range t.Texts {
		if path.Ext(page.Path) != ".md" {
			continue
		}
		add := func(line int, faults []string) {
			for _, fault := range faults {
				found = append(found, Finding{page.Path, line, fault})
			}
		}
		for n, line := range prose(page.Body) {
			add(n, t.missingFunctions(line))
			for _, quoted := range span.FindAllString(line, -1) {
				name := strings.Trim(quoted, "`")
				add(n, t.missingName(known, name))
				add(n, t.missingInCommands(name))
			}
		}
		for n, line := range recipes(page.Body) {
			add(n, t.missingInCommands(line))
		}
	}
	return found
}

// missingName checks the text of one code span.
func (t *Tree) missingName(known declarations, name string) []string {
	if test := testName.FindString(name); test != "" && !known.names[test] {
		return []string{"there is no " + test}
	}
	if t.isPath(name) && !t.hasPath(name) {
		return []string{"there is no file or directory " + name}
	}
	return nil
}

// isPath reports whether name refers to the repository, rather than to a user's file or a map key. That is the
// case for a source file, and for a path below a top-level directory that contains Go files.
func (t *Tree) isPath(name string) bool {
	if sourceName.MatchString(name) {
		return true
	}
	first, _, _ := strings.Cut(name, "/")
	return plainPath.MatchString(name) && !lookalike.MatchString(name) &&
		slices.ContainsFunc(t.Go, func(f *GoFile) bool { return strings.HasPrefix(f.Path, first+"/") })
}

// hasPath reports whether a file or directory has this path, or one that ends with it. Pages leave out the
// directory that they are about.
func (t *Tree) hasPath(name string) bool {
	name = strings.TrimSuffix(name, "/")
	if _, err := fs.Stat(t.files, name); err == nil {
		return true
	}
	return slices.ContainsFunc(t.Texts, func(file *Text) bool {
		return strings.Contains(file.Path+"/", "/"+name+"/")
	})
}

// missingFunctions checks that the file at the start of a row declares the functions beside it.
func (t *Tree) missingFunctions(line string) []string {
	row := functionRow.FindStringSubmatch(line)
	if row == nil {
		return nil
	}
	var faults []string
	code, _ := fs.ReadFile(t.files, row[1]) // a missing file declares nothing
	for _, quoted := range span.FindAllString(row[2], -1) {
		name := strings.Trim(quoted, "`")
		name = name[strings.LastIndex(name, ".")+1:]
		if !regexp.MustCompile(`(?m)^(export )?func(tion)? (\(.*?\) )?` + name + `[(\[]`).Match(code) {
			faults = append(faults, row[1]+" has no function "+name)
		}
	}
	return faults
}
