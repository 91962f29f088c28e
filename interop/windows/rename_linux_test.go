//go:build long

package windows

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

// renameCase changes the case of a file and of a directory in "src", and expects the same in "dst". The
// function mirror starts the programs that copy one to the other.
func renameCase(m *mesh, mirror func()) {
	m.flags = []string{"--json"}
	m.write("src/Notes.txt", []byte("notes"))
	m.write("src/Photos/a.jpg", []byte("photo"))
	mirror()
	m.await("the files have arrived", func() bool {
		return m.has("dst/Notes.txt", []byte("notes")) && m.has("dst/Photos/a.jpg", []byte("photo"))
	})
	for from, to := range map[string]string{"src/Notes.txt": "src/notes.TXT", "src/Photos": "src/photos"} {
		if err := os.Rename(filepath.Join(m.dir, from), filepath.Join(m.dir, to)); err != nil {
			m.Fatal(err)
		}
	}
	m.Cleanup(func() { m.Log("dst has", m.names("dst")) })
	renamed := func() bool {
		return m.has("dst/notes.TXT", []byte("notes")) && m.has("dst/photos/a.jpg", []byte("photo"))
	}
	m.await("the copies have the new names", renamed)

	// On Windows, a late deletion of the old name would remove the new file.
	m.write("src/zebra", []byte("last"))
	m.await("the copies are all that is left", func() bool {
		return renamed() && slices.Equal(m.names("dst"), []string{"notes.TXT", "photos", "zebra"})
	})
}

func TestRenameOfCaseWithFilemq(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		renameCase(m, func() {
			endpoint := fmt.Sprint("tcp://127.0.0.1:", hosttest.FreePort(m))
			m.start(a, "filemq", "server", "--bind", endpoint, "--publish=src:/")
			m.start(b, "filemq", "client", "--connect", endpoint, "--subscribe=/", "--inbox=dst")
		})
	})
}

func TestRenameOfCaseWithTrack(t *testing.T) {
	m := newMesh(t)
	renameCase(m, func() { m.start(windows, "track", "src", "dst") })
}
