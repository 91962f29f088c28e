//go:build long && unix

package releases

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// needsEarlier is the reason to skip a test whose release was not built.
const needsEarlier = "needs an earlier release: run make releases"

// A release is a commit, with the tested commands and features that it added.
type release struct {
	commit string
	added  []string
}

// releases lists all releases, oldest first.
var releases = []release{
	{"b68ff69", []string{"listen", "gossip", "chat", "publish", "log"}},
	{"9dde00a", []string{"call", "map", "post", "lease"}},
	{"310ecf1", []string{"roster", "chat history", "farm", "roll-out", "same headers"}},
	{"ad58f38", []string{"topics", "streams", "relay", "records", "job options"}},
	{"866fb6c", []string{"acknowledgments", "retained values", "leaves", "teardown", "chat deletion"}},
	{"7eb1d0e", []string{"fleet codes", "presented rosters", "recorders", "file modes", "reserved stamps", "reply references", "verified bridges"}},
	{"2f5fafe", []string{"extended codes", "refused updates", "running versions"}},
	{"2dd0bcb", []string{"whole trees", "standing offers", "log write to all"}},
	{"daa147d", []string{"mirrors", "stored lines", "beacon requests", "interrupted calls", "fallbacks", "restored gateways", "changing files", "lists in parts"}},
}

// firstWith returns the index of the release that added a feature.
func firstWith(t *testing.T, feature string) int {
	i := slices.IndexFunc(releases, func(r release) bool { return slices.Contains(r.added, feature) })
	if i < 0 {
		t.Fatalf("no release has added %q", feature)
	}
	return i
}

// has reports whether a program, which is released or current, has a feature.
func (m *mesh) has(program, feature string) bool {
	earlier := releases[:firstWith(m.T, feature)]
	return !slices.ContainsFunc(earlier, func(r release) bool { return r.commit == filepath.Base(program) })
}

// programsOf returns the paths of the programs of these releases. It leaves out those that were not built.
func programsOf(t *testing.T, selected []release) (paths []string) {
	if *programs == "" {
		t.Skip("needs the released programs: run make releases")
	}
	files, err := os.ReadDir(*programs)
	if len(files) == 0 {
		t.Fatalf("no programs in %s: %v", *programs, err)
	}
	for _, file := range files {
		commit := strings.TrimSuffix(file.Name(), peerSuffix)
		if !slices.ContainsFunc(releases, func(r release) bool { return r.commit == commit }) {
			t.Fatalf("%s is not a known release: add it to the list in select_test.go", commit)
		}
	}
	for _, r := range selected {
		if path := filepath.Join(*programs, r.commit); exists(path) {
			paths = append(paths, path)
		}
	}
	if len(paths) == 0 {
		t.Skip(needsEarlier)
	}
	return paths
}

// eachRelease runs test once for each release that has the feature.
func eachRelease(t *testing.T, feature string, test func(m *mesh, old string)) {
	eachOf(t, releases[firstWith(t, feature):], test)
}

// eachReleaseWithout is like eachRelease, but only for the releases that lack a later feature.
func eachReleaseWithout(t *testing.T, lacking, feature string, test func(m *mesh, old string)) {
	eachOf(t, releases[firstWith(t, feature):firstWith(t, lacking)], test)
}

func eachOf(t *testing.T, selected []release, test func(m *mesh, old string)) {
	t.Parallel()
	for _, old := range programsOf(t, selected) {
		t.Run(filepath.Base(old), func(t *testing.T) {
			t.Parallel()
			test(&mesh{T: t, dir: t.TempDir()}, old)
		})
	}
}

// bothWays runs test twice for each release that has the feature. Of the programs a and b,
// one is released and the other is current.
func bothWays(t *testing.T, feature string, test func(m *mesh, a, b string)) {
	t.Parallel()
	for _, old := range programsOf(t, releases[firstWith(t, feature):]) {
		for _, pair := range [][2]string{{old, current}, {current, old}} {
			t.Run(filepath.Base(pair[0])+","+filepath.Base(pair[1]), func(t *testing.T) {
				t.Parallel()
				test(&mesh{T: t, dir: t.TempDir()}, pair[0], pair[1])
			})
		}
	}
}
