package web

import (
	"archive/zip"
	"context"
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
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
	names := entryNames{}
	for _, m := range members {
		header := &zip.FileHeader{Name: names.unique(talk.SafePath(m.File.Name)), Method: zip.Store, Modified: m.Time.Local()}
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

// archiveName names an archive after the directory that contains all its files, or else after its time.
func archiveName(members []talk.Message) string {
	top, _, _ := strings.Cut(talk.SafePath(members[0].File.Name), "/")
	for _, m := range members {
		if !strings.HasPrefix(talk.SafePath(m.File.Name), top+"/") {
			return members[0].Time.Local().Format("files-2006-01-02-150405.zip")
		}
	}
	return safetext.Line(top) + ".zip"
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
		extension := path.Ext(element)
		candidate := path.Join(chosen, element)
		for n := 2; !names.claim(candidate, isDir); n++ {
			candidate = path.Join(chosen, fmt.Sprintf("%s (%d)%s", strings.TrimSuffix(element, extension), n, extension))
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
