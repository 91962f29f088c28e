//go:build long && unix

package releases

import (
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/internal/suite/compat"
)

// released returns the path of the last release's program. It skips the test without the flag -programs.
func released(t *testing.T) string {
	if *programs == "" {
		t.Skip("needs the released program: run make releases")
	}
	path := filepath.Join(*programs, compat.Commit())
	if !exists(path) {
		t.Fatalf("%s is missing: it must be the program of %s", path, compat.Version())
	}
	return path
}

// withRelease runs test in a mesh of its own, in parallel with the others.
func withRelease(t *testing.T, test func(m *mesh, old string)) {
	old := released(t)
	t.Parallel()
	test(&mesh{T: t, dir: t.TempDir()}, old)
}

// bothWays runs test twice. Of the programs a and b, one is released and the other is current.
func bothWays(t *testing.T, test func(m *mesh, a, b string)) {
	old := released(t)
	t.Parallel()
	for _, pair := range [][2]string{{old, current}, {current, old}} {
		t.Run(filepath.Base(pair[0])+","+filepath.Base(pair[1]), func(t *testing.T) {
			t.Parallel()
			test(&mesh{T: t, dir: t.TempDir()}, pair[0], pair[1])
		})
	}
}
