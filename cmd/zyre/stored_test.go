//go:build linux

package main

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// A sample is a copy of the files that a release wrote. See testdata/stored/README.md.
type sample struct {
	*testing.T
	dir  string
	port string // of the beacons of all its commands
}

// eachSample runs test with a copy of the files of each release.
func eachSample(t *testing.T, test func(s *sample)) {
	archives, err := filepath.Glob("testdata/stored/*.tar.gz")
	if len(archives) == 0 {
		t.Fatalf("no samples: %v", err)
	}
	for _, archive := range archives {
		t.Run(strings.TrimSuffix(filepath.Base(archive), ".tar.gz"), func(t *testing.T) {
			s := &sample{T: t, dir: t.TempDir(), port: clitest.Port(t)}
			s.unpack(archive)
			test(s)
		})
	}
}

// eachSampleWith is like eachSample, but leaves out the releases that did not write a file yet.
func eachSampleWith(t *testing.T, name string, test func(s *sample)) {
	isFound := false
	eachSample(t, func(s *sample) {
		if _, err := os.Stat(s.path(name)); err == nil {
			isFound = true
			test(s)
		}
	})
	if !isFound {
		t.Errorf("no sample contains %s", name)
	}
}

// unpack keeps modes and times, because programs check the former and journals record the latter.
func (s *sample) unpack(archive string) {
	file, err := os.Open(archive)
	s.check(err)
	defer file.Close()
	unzipped, err := gzip.NewReader(file)
	s.check(err)
	files := tar.NewReader(unzipped)
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		s.check(err)
		path := s.path(header.Name)
		mode := header.FileInfo().Mode()
		if mode.IsDir() {
			s.check(os.MkdirAll(path, mode.Perm()))
			continue
		}
		content, err := io.ReadAll(files)
		s.check(err)
		s.check(os.WriteFile(path, content, mode.Perm()))
		s.check(os.Chtimes(path, header.ModTime, header.ModTime))
	}
}

func (s *sample) check(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *sample) path(name string) string { return filepath.Join(s.dir, name) }

func (s *sample) read(name string) string {
	s.Helper()
	content, err := os.ReadFile(s.path(name))
	s.check(err)
	return string(content)
}

func (s *sample) write(name, content string) {
	s.Helper()
	s.check(os.WriteFile(s.path(name), []byte(content), 0o600))
}

// run runs a command that must succeed, and returns its JSON output.
func (s *sample) run(input string, args ...string) string {
	s.Helper()
	code, stdout, stderr := clitest.Execute(s.T, input, append(args, "--json")...)
	if code != cli.ExitOK {
		s.Fatalf("%v: exit code %d\n%s%s", args, code, stdout, stderr)
	}
	return stdout
}

// inMesh adds the flags of the sample's mesh to a command line.
func (s *sample) inMesh(args ...string) []string {
	end := slices.Index(args, "--")
	if end < 0 {
		end = len(args)
	}
	return slices.Concat(args[:end], clitest.OnLoopback(s.port), args[end:])
}

// start starts a command with JSON output in the sample's mesh, and waits until it is ready.
func (s *sample) start(input io.Reader, args ...string) *clitest.Command {
	s.Helper()
	args = s.inMesh(args...)
	args = slices.Insert(args, slices.Index(args, "--interface"), "--json")
	c := clitest.Start(s.T, input, args...)
	c.Want(`"type":"READY"`)
	return c
}

// An object is a line of JSON.
type object = map[string]any

// objects returns the lines of JSON that have this type, or all if it is empty.
func (s *sample) objects(text, kind string) (found []object) {
	s.Helper()
	for line := range strings.Lines(text) {
		var o object
		s.check(json.Unmarshal([]byte(line), &o))
		if kind == "" || o["type"] == kind {
			found = append(found, o)
		}
	}
	if len(found) == 0 {
		s.Fatalf("no object of type %q in:\n%s", kind, text)
	}
	return found
}

// printed returns the objects of a type that a command of the release printed.
func (s *sample) printed(command, kind string) []object {
	s.Helper()
	return s.objects(s.read("output/"+command), kind)
}

// wantSame checks that each object still has the fields that it had in the release. New fields are allowed.
func (s *sample) wantSame(got, released []object, ignored ...string) {
	s.Helper()
	if len(got) != len(released) {
		s.Fatalf("got %v, want %v", got, released)
	}
	for i := range released {
		for name, want := range released[i] {
			if !slices.Contains(ignored, name) && !isSameValue(got[i][name], want) {
				s.Errorf("%s is %v, want that of %v", name, got[i][name], released[i])
			}
		}
	}
}

// isSameValue compares two JSON values. Times may be in different zones.
func isSameValue(a, b any) bool {
	timeA, errA := time.Parse(time.RFC3339, fmt.Sprint(a))
	timeB, errB := time.Parse(time.RFC3339, fmt.Sprint(b))
	if errA == nil && errB == nil {
		return timeA.Equal(timeB)
	}
	return reflect.DeepEqual(a, b)
}

// wantSameNode checks fields of the READY object of a command against those in the release.
func (s *sample) wantSameNode(output, command string, names ...string) {
	s.Helper()
	got := s.objects(output, "READY")[0]
	want := s.printed(command, "READY")[0]
	for _, name := range names {
		if want[name] == nil || !reflect.DeepEqual(got[name], want[name]) {
			s.Errorf("%s: %s is %v, want %v", command, name, got[name], want[name])
		}
	}
}
