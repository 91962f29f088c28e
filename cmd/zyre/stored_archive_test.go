//go:build long && linux

package main

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// An archive contains the files that a release wrote. All tests share it, and none changes it.
type archive struct {
	commit  string
	written time.Time
	entries []archiveEntry
}

type archiveEntry struct {
	*tar.Header
	content []byte
}

// allArchives returns the archives of all releases, oldest first.
var allArchives = sync.OnceValues(func() ([]archive, error) {
	files, err := filepath.Glob("testdata/stored/*.tar.gz")
	if err != nil {
		return nil, err
	}
	all := make([]archive, len(files))
	for i, file := range files {
		if all[i], err = readArchive(file); err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
	}
	slices.SortFunc(all, func(a, b archive) int { return a.written.Compare(b.written) })
	return all, nil
})

func readArchive(name string) (archive, error) {
	a := archive{commit: strings.TrimSuffix(filepath.Base(name), ".tar.gz")}
	file, err := os.Open(name)
	if err != nil {
		return a, err
	}
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	if err != nil {
		return a, err
	}
	files := tar.NewReader(unzipped)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return a, nil
		}
		if err != nil {
			return a, err
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return a, err
		}
		header.Name = path.Clean(header.Name)
		if header.Name == "." {
			a.written = header.ModTime
		}
		a.entries = append(a.entries, archiveEntry{header, content})
	}
}

// index returns the position of a file or directory in the archive, or -1.
func (a archive) index(name string) int {
	return slices.IndexFunc(a.entries, func(e archiveEntry) bool { return e.Name == name })
}

// archivesWith returns the archives that contain a file or directory, oldest first. There must be at least one.
func archivesWith(t *testing.T, name string) []archive {
	t.Helper()
	all, err := allArchives()
	if err != nil {
		t.Fatal(err)
	}
	found := slices.DeleteFunc(slices.Clone(all), func(a archive) bool { return a.index(name) < 0 })
	if len(found) == 0 {
		t.Fatalf("no sample contains %s", name)
	}
	return found
}

// unpack copies the top-level files and directories that match the patterns. Creating all files of a release
// would take longer than most tests.
func (s *sample) unpack(patterns ...string) {
	s.Helper()
	for _, pattern := range patterns {
		isFound := false
		for _, entry := range s.release.entries {
			top, _, _ := strings.Cut(entry.Name, "/")
			matches, err := path.Match(pattern, top)
			s.check(err)
			if matches {
				isFound = true
				s.create(entry)
			}
		}
		if !isFound {
			s.Fatalf("nothing in the sample matches %s", pattern)
		}
	}
}

// create keeps modes and times, because programs check the former and journals record the latter.
func (s *sample) create(entry archiveEntry) {
	s.Helper()
	name := s.path(entry.Name)
	permissions := entry.FileInfo().Mode().Perm()
	switch entry.Typeflag {
	case tar.TypeDir:
		s.check(os.MkdirAll(name, permissions))
	case tar.TypeLink:
		s.check(os.Link(s.path(entry.Linkname), name))
	case tar.TypeSymlink:
		s.check(os.Symlink(entry.Linkname, name))
	default:
		s.check(os.WriteFile(name, entry.content, permissions))
		s.check(os.Chtimes(name, entry.ModTime, entry.ModTime))
	}
}
