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

	"github.com/zyremesh/go-zyre/internal/chat/talk"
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
		file, err := g.reader.Fetch(r.Context(), m.ID, nil)
		if err != nil {
			return err
		}
		file.Close()
	}
	streamArchive(w, r, archiveName(members), func(archive *zip.Writer) error {
		names := entryNames{}
		for _, m := range members {
			if err := addAttachment(r.Context(), archive, g.reader, m, names.unique(talk.SafePath(m.File.Name))); err != nil {
				return err
			}
		}
		return nil
	})
	return nil
}

// streamArchive responds with a ZIP archive whose entries fill adds.
func streamArchive(w http.ResponseWriter, r *http.Request, name string, fill func(*zip.Writer) error) {
	setFileHeaders(w.Header(), "application/zip", "attachment", name)
	if r.Method == http.MethodHead {
		return
	}
	archive := zip.NewWriter(w)
	// A streaming reader cannot find the end of a stored entry whose size follows it. Deflate marks its end.
	archive.RegisterCompressor(zip.Deflate, func(w io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(w, flate.NoCompression)
	})
	if fill(archive) != nil || archive.Close() != nil {
		// A broken connection makes the browser report a failed download, and not keep half an archive.
		if conn, _, err := http.NewResponseController(w).Hijack(); err == nil {
			conn.Close()
		}
	}
}

func addEntry(archive *zip.Writer, name string, modified time.Time) (io.Writer, error) {
	header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: modified}
	header.SetMode(0o644)
	return archive.CreateHeader(header)
}

// addAttachment adds the file of a message. It adds nothing if that cannot be opened.
func addAttachment(ctx context.Context, archive *zip.Writer, reader talk.Reader, m talk.Message, name string) error {
	file, err := reader.Fetch(ctx, m.ID, nil)
	if err != nil {
		return err
	}
	defer file.Close()
	entry, err := addEntry(archive, name, entryTime(m))
	if err == nil {
		_, err = io.Copy(entry, file)
	}
	return err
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
