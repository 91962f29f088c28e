package storetest

import (
	"context"
	"crypto/sha1"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"slices"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/filemq"
)

// soon is how long the store may take to publish an external change.
const soon = 20 * time.Second

// Fixture is a new, empty store, with functions that change its files externally. These functions
// fail the test on an error.
type Fixture struct {
	Store filemq.Store
	// Put writes a file directly, bypassing the store, as a user would.
	Put func(path string, data []byte)
	// Remove removes a file directly, bypassing the store. If nil, only the store can change files.
	Remove func(path string)
	// Reopen closes the store and opens it again. It is nil if the store is not persistent.
	Reopen func() filemq.Store
}

// Run runs the conformance tests. It calls open to create a new store for each test.
func Run(t *testing.T, open func(t *testing.T) Fixture) {
	for _, c := range []struct {
		name string
		test func(*suite)
	}{
		{"Commit publishes a file", (*suite).committed},
		{"a file is replaced atomically", (*suite).replaced},
		{"an empty file is stored", (*suite).empty},
		{"pieces may be written in any order", (*suite).anyOrder},
		{"an incomplete file is resumed", (*suite).continued},
		{"an incomplete file with different content is dropped", (*suite).otherContent},
		{"an incomplete file of unknown content is not resumed", (*suite).unrecognised},
		{"only one writer creates a file at a time", (*suite).busy},
		{"unexpected content is dropped", (*suite).notAnnounced},
		{"Commit checks the size and digest passed to it", (*suite).knownAtCommit},
		{"writes stay within the size", (*suite).bounds},
		{"an ended Partial returns errors", (*suite).ended},
		{"invalid names are rejected", (*suite).names},
		{"a file and a directory cannot share a name", (*suite).fileAndDir},
		{"deletions are remembered", (*suite).deletions},
		{"Changes returns each path once, in order", (*suite).changes},
		{"Changes waits for a change or for its context", (*suite).waiting},
		{"an open Content stays unchanged or returns an error", (*suite).contentStays},
		{"many writers work concurrently", (*suite).many},
		{"changes from outside of the store are published", (*suite).others},
		{"a reopened store has the same content", (*suite).reopened},
		{"random operations", (*suite).sequence},
	} {
		t.Run(c.name, func(t *testing.T) { c.test(&suite{T: t, Fixture: open(t)}) })
	}
}

// suite is one test and its store.
type suite struct {
	*testing.T
	Fixture
}

// at is a time that all file systems can store, with an even second.
var at = time.Unix(1_700_000_000, 0)

// entry returns the entry of a content.
func entry(path string, data []byte) filemq.Entry {
	return filemq.Entry{Path: path, Size: int64(len(data)), ModTime: at, SHA1: sha1.Sum(data), SHA256: sha256.Sum256(data)}
}

// must fails the test on an error.
func (s *suite) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// is fails the test unless err matches want.
func (s *suite) is(err, want error, what string) {
	s.Helper()
	if !errors.Is(err, want) {
		s.Errorf("%s: error %v, want %v", what, err, want)
	}
}

// create starts a file.
func (s *suite) create(want filemq.Entry) filemq.Partial {
	s.Helper()
	p, err := s.Store.Create(s.Context(), want)
	s.must(err)
	return p
}

// write writes a part of data at its offset.
func (s *suite) write(p filemq.Partial, data []byte, from, to int) {
	s.Helper()
	if n, err := p.WriteAt(data[from:to], int64(from)); err != nil || n != to-from {
		s.Fatalf("write of bytes %d to %d: %d, %v", from, to, n, err)
	}
}

// deliver stores a file.
func (s *suite) deliver(path string, data []byte) filemq.Entry {
	s.Helper()
	want := entry(path, data)
	p := s.create(want)
	if len(data) > 0 {
		s.write(p, data, 0, len(data))
	}
	got, err := p.Commit(s.Context(), want)
	s.must(err)
	return got
}

// snapshot returns the state of the store.
func (s *suite) snapshot() filemq.State {
	s.Helper()
	st, err := s.Store.Snapshot(s.Context())
	s.must(err)
	return st
}

// find returns the entry of a path.
func (s *suite) find(path string) (filemq.Entry, bool) {
	s.Helper()
	for _, e := range s.snapshot().Entries {
		if e.Path == path {
			return e, true
		}
	}
	return filemq.Entry{}, false
}

// holds fails the test unless the store contains a file with the given content.
func (s *suite) holds(path string, data []byte) {
	s.Helper()
	want := entry(path, data)
	got, ok := s.find(path)
	if !ok || !got.SameContent(&want) || got.SHA1 != want.SHA1 {
		s.Errorf("published: %v, want %v", &got, &want)
	}
	c, err := s.Store.Open(s.Context(), path)
	s.must(err)
	defer c.Close()
	back, err := io.ReadAll(io.NewSectionReader(c, 0, 1<<40))
	if e := c.Entry(); err != nil || string(back) != string(data) || !e.SameContent(&want) {
		s.Errorf("%s: read %d bytes, want %d; entry %v, error %v", path, len(back), len(data), &e, err)
	}
}

// lacks fails the test if there is such a file, or an incomplete one.
func (s *suite) lacks(path string) {
	s.Helper()
	if e, ok := s.find(path); ok && !e.Deleted {
		s.Errorf("unexpected file %v", &e)
	}
	c, err := s.Store.Open(s.Context(), path)
	s.is(err, fs.ErrNotExist, "Open of a missing file")
	if err == nil {
		s.must(c.Close())
	}
	begun, err := s.Store.Partials(s.Context())
	s.must(err)
	if slices.ContainsFunc(begun, func(b filemq.Begun) bool { return b.Entry.Path == path }) {
		s.Errorf("unexpected incomplete file %s", path)
	}
}

// words lists the paths of a state in order, and marks deletions with a minus sign.
func words(st filemq.State) (list []string) {
	for _, e := range st.Entries {
		if e.Deleted {
			e.Path = "-" + e.Path
		}
		list = append(list, e.Path)
	}
	return list
}

// await follows the changes after a state until found returns true, and returns the last
// state.
func (s *suite) await(st filemq.State, what string, found func(filemq.Entry) bool) filemq.State {
	s.Helper()
	ctx, cancel := context.WithTimeout(s.Context(), soon)
	defer cancel()
	for {
		var err error
		if st, err = s.Store.Changes(ctx, st.Revision); err != nil {
			s.Fatalf("waiting for %s: %v", what, err)
		}
		if slices.ContainsFunc(st.Entries, found) {
			return st
		}
	}
}
