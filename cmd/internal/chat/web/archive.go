package web

import (
	"archive/zip"
	"compress/flate"
	"context"
	"io"
	"net/http"
	"path"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/talk"
)

// serveArchive streams the files of a batch as one ZIP archive. They are not compressed, because photos and
// videos already are.
func (s *Server) serveArchive(w http.ResponseWriter, r *http.Request, g *guest) error {
	members, err := g.wholeBatch(r)
	if err != nil {
		return err
	}
	// Once the archive has started, an error can no longer be explained.
	for _, m := range members {
		file, err := g.seat.Fetch(r.Context(), m.ID, nil)
		if err != nil {
			return err
		}
		file.Close()
	}
	setFileHeaders(w.Header(), "application/zip", "attachment", archiveName(members))
	if r.Method == http.MethodHead {
		return nil
	}
	if err := writeArchive(r.Context(), w, g.seat, members); err != nil {
		// A broken connection makes the browser report a failed download, and not keep half an archive.
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			conn.Close()
		}
	}
	return nil
}

func writeArchive(ctx context.Context, w io.Writer, seat *talk.Seat, members []talk.Message) error {
	archive := zip.NewWriter(w)
	// A streaming reader cannot find the end of a stored entry whose size follows it. Deflate marks its end.
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.NoCompression)
	})
	names := entryNames{}
	for _, m := range members {
		header := &zip.FileHeader{Name: names.unique(talk.SafePath(m.File.Name)), Method: zip.Deflate, Modified: entryTime(m)}
		header.SetMode(0o644)
		entry, err := archive.CreateHeader(header)
		if err != nil {
			return err
		}
		file, err := seat.Fetch(ctx, m.ID, nil)
		if err != nil {
			return err
		}
		_, err = io.Copy(entry, file)
		file.Close()
		if err != nil {
			return err
		}
	}
	return archive.Close()
}

// entryTime returns the modification time of a file if ZIP can represent it, and otherwise when it was sent.
func entryTime(m talk.Message) time.Time {
	if at := m.File.ModTime(); at.Year() >= 1980 && at.Year() < 2106 {
		return at
	}
	return m.Time.Local()
}

// archiveName names an archive after the directory that contains all its files, or else after its time.
func archiveName(members []talk.Message) string {
	top, _, _ := strings.Cut(talk.SafePath(members[0].File.Name), "/")
	for _, m := range members {
		if !strings.HasPrefix(talk.SafePath(m.File.Name), top+"/") {
			return members[0].Time.Local().Format("files-2006-01-02-150405.zip")
		}
	}
	return top + ".zip"
}

// entryNames records the paths in an archive, and whether each is a directory. Its keys ignore case and
// Unicode normalization, as the file systems of Windows and macOS do.
type entryNames map[string]bool

// unique returns a path that collides with no earlier one, by numbering its elements where necessary.
func (names entryNames) unique(name string) string {
	elements := strings.Split(name, "/")
	chosen := ""
	for i, element := range elements {
		isDir := i < len(elements)-1
		candidate := path.Join(chosen, element)
		for n := 2; !names.claim(candidate, isDir); n++ {
			candidate = path.Join(chosen, talk.Numbered(element, n))
		}
		chosen = candidate
	}
	return chosen
}

func (names entryNames) claim(name string, isDir bool) bool {
	key := strings.ToLower(norm.NFC.String(name))
	if wasDir, exists := names[key]; exists {
		return wasDir && isDir
	}
	names[key] = isDir
	return true
}
