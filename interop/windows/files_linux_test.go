//go:build long

package windows

import (
	"crypto/rand"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// names returns the names in a directory that are not hidden, sorted.
func (m *mesh) names(dir string) []string {
	entries, _ := os.ReadDir(filepath.Join(m.dir, dir)) // a missing directory has none
	var names []string
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), ".") {
			names = append(names, entry.Name())
		}
	}
	return names
}

func TestFiles(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		large := make([]byte, 20<<20+1)
		rand.Read(large)
		files := map[string][]byte{"album/large": large, "album/süß/日本 1.txt": []byte("one\r\ntwo\n"), "album/empty": nil}
		for name, data := range files {
			m.write(name, data)
		}
		m.join(b, "receive", "in")
		m.start(a, "publish", "album", wait).Finish(fields{"type": "DONE"})
		for name, data := range files {
			m.await(name+" has arrived", func() bool { return m.has("in/"+name, data) })
		}
	})
}

func TestChangedAndRemovedFiles(t *testing.T) {
	bothWays(t, func(m *mesh, a, b system) {
		m.write("notes", []byte("first"))
		m.join(b, "receive", "in")
		m.start(a, "publish", "notes", "--stay")
		m.await("the file has arrived", func() bool { return m.has("in/notes", []byte("first")) })
		m.write("notes", []byte("the second"))
		m.await("the change has arrived", func() bool { return m.has("in/notes", []byte("the second")) })
		if err := os.Remove(filepath.Join(m.dir, "notes")); err != nil {
			m.Fatal(err)
		}
		m.await("the file is gone", func() bool { return len(m.names("in")) == 0 })
	})
}

func TestWildcards(t *testing.T) {
	m := newMesh(t)
	for _, name := range []string{"a.jpg", "[b].JPG", ".hidden.jpg", "c.txt", "sub/d.png"} {
		m.write(name, []byte(name))
	}
	m.join(linux, "receive", "in")
	m.start(windows, "publish", "*.jpg", `s*\?.png`, wait).Finish(fields{"type": "DONE", "file": "3 files"})
	m.await("the matches have arrived", func() bool {
		return slices.Equal(m.names("in"), []string{"[b].JPG", "a.jpg", "d.png"})
	})

	// A pattern without a match does not become the name of the first file.
	var stderr strings.Builder
	cmd := m.command(windows, slices.Concat([]string{"publish", "a.jpg", "*.gif"}, m.flags)...)
	cmd.Stderr = &stderr
	m.output(cmd, 1)
	if !strings.Contains(stderr.String(), "no file matches *.gif") {
		t.Errorf("got %q", &stderr)
	}

	m.serve(windows, "args", job("args", "*.jpg", "a b"), "")
	m.start(linux, "call", "args", wait).Finish(fields{"type": "ANSWER", "text": "[*.jpg a b]"})
}
