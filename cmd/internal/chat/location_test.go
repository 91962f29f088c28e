package chat

import (
	"os"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestLocatedFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	hosttest.WriteFile(t, "trip/a.mp4", "\x00\x00\x00\x0cftypisom\x00\x00\x00\x12loci48.85 2.29")
	hosttest.WriteFile(t, "trip/b.mp4", "\x00\x00\x00\x0cftypisom")
	hosttest.WriteFile(t, "trip/c.webm", "\x1a\x45\xdf\xa3")
	hosttest.WriteFile(t, "trip/notes.txt", "longitude 2.29")
	var files []localFile
	for _, name := range []string{"a.mp4", "b.mp4", "c.webm", "notes.txt"} {
		info, err := os.Stat("trip/" + name)
		check.NoError(t, err)
		files = append(files, localFile{path: "trip/" + name, name: name, size: info.Size()})
	}
	check.Equal(t, "locatedFiles", locatedFiles(files), []string{"a.mp4", "c.webm"})
}
