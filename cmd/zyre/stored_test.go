//go:build long && linux

package main

import (
	"encoding/json"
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
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/internal/testing/long"
)

// A sample is a copy of the files that a release wrote. See testdata/stored/README.md.
type sample struct {
	*testing.T
	release archive
	dir     string // empty until the test calls unpack
	port    string // of the beacons of all its commands
}

// eachSample runs test in parallel with the sample of each release.
func eachSample(t *testing.T, test func(s *sample)) { eachSampleWith(t, ".", test) }

// eachSlowSample is like eachSample, but a quick run opens only the newest sample.
func eachSlowSample(t *testing.T, test func(s *sample)) {
	eachOf(t, newestUnlessLong(archivesWith(t, ".")), test)
}

// eachSampleWith is like eachSample, but leaves out the releases that did not write a file yet.
func eachSampleWith(t *testing.T, name string, test func(s *sample)) {
	eachOf(t, archivesWith(t, name), test)
}

func eachOf(t *testing.T, releases []archive, test func(s *sample)) {
	for _, release := range releases {
		t.Run(release.commit, func(t *testing.T) {
			t.Parallel()
			test(&sample{T: t, release: release, dir: t.TempDir(), port: clitest.Port(t)})
		})
	}
}

// newestUnlessLong keeps only the newest release in a quick run. It is for the slowest tests.
func newestUnlessLong(releases []archive) []archive {
	return long.Pick(releases[len(releases)-1:], releases)
}

// eachInOwnProcess is like eachOf, but each release gets its own copy of the test program. The test may then change
// the environment, and still waits in parallel with the others.
func eachInOwnProcess(t *testing.T, releases []archive, test func(s *sample)) {
	if !hosttest.IsChild() {
		t.Parallel()
	}
	for _, release := range releases {
		t.Run(release.commit, func(t *testing.T) {
			if !hosttest.RanInChild(t) {
				test(&sample{T: t, release: release, dir: t.TempDir(), port: clitest.Port(t)})
			}
		})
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

// replace replaces a text that a file must contain.
func (s *sample) replace(name, old, replacement string) {
	s.Helper()
	content := s.read(name)
	if !strings.Contains(content, old) {
		s.Fatalf("%s does not contain %q:\n%s", name, old, content)
	}
	s.write(name, strings.ReplaceAll(content, old, replacement))
}

// output returns a file of the directory in which the release's commands left their output.
func (s *sample) output(name string) string {
	s.Helper()
	i := s.release.index("output/" + name)
	if i < 0 {
		s.Fatalf("the sample has no output of %s", name)
	}
	return string(s.release.entries[i].content)
}

// home returns the directory in which the release wrote the files. Some of them contain absolute paths.
func (s *sample) home() string { return strings.TrimSpace(s.output("home")) }

// timeOf parses a JSON value that is a time.
func (s *sample) timeOf(value any) time.Time {
	s.Helper()
	parsed, err := time.Parse(time.RFC3339, fmt.Sprint(value))
	s.check(err)
	return parsed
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
	return slices.Concat(args[:end], clitest.OnLoopback(s.port, "--interval", "100ms"), args[end:])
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

// completeLines returns the output of a running command without an unfinished last line.
func completeLines(c *clitest.Command) string {
	output := c.Stdout.String()
	return output[:strings.LastIndex(output, "\n")+1]
}

// printed returns the objects of a type that a command of the release printed.
func (s *sample) printed(command, kind string) []object {
	s.Helper()
	return s.objects(s.output(command), kind)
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
