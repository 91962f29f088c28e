package web

import (
	"bytes"
	"cmp"
	"encoding/json"
	"io"
	"mime"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

const (
	// filePolicy keeps an attachment from running or loading anything, should a browser ever show it.
	filePolicy = "sandbox; default-src 'none'; frame-ancestors 'none'"
	// progressInterval is the minimum interval between progress reports.
	progressInterval = 200 * time.Millisecond
)

// The routes whose URLs appear in the page, as images and links.
const (
	fileRoute    = "GET /api/files/{id}"
	previewRoute = "GET /api/files/{id}/preview"
	archiveRoute = "GET /api/batches/{id}/zip"
	earlierRoute = "GET /api/earlier/{id}/zip"
)

// isDownload reports whether a request is for one of those routes.
func (s *Server) isDownload(r *http.Request) bool {
	_, route := s.mux.Handler(r)
	return slices.Contains([]string{fileRoute, previewRoute, archiveRoute, earlierRoute}, route)
}

// fileRoutes registers the routes that upload and download files.
func (s *Server) fileRoutes(mux *http.ServeMux) {
	mux.HandleFunc("POST /api/files", s.seated(s.serveUpload))
	mux.HandleFunc("POST /api/files/{id}", s.seated(s.serveFetch))
	mux.HandleFunc(fileRoute, s.seated(s.serveFile))
	mux.HandleFunc(previewRoute, s.seated(s.servePreview))
	mux.HandleFunc("GET /api/batches/{id}", s.seated(s.serveBatch))
	mux.HandleFunc("POST /api/batches/{id}", s.seated(s.serveFetchBatch))
	mux.HandleFunc(archiveRoute, s.seated(s.serveArchive))
	mux.HandleFunc(earlierRoute, s.seated(s.serveEarlier))
	mux.HandleFunc("PUT /api/uploads/{key}", s.seated(s.serveStart))
	mux.HandleFunc("GET /api/uploads/{key}", s.seated(s.serveOffsets))
	mux.HandleFunc("PATCH /api/uploads/{key}/{index}", s.seated(s.serveAppend))
	mux.HandleFunc("POST /api/uploads/{key}/send", s.seated(s.serveSend))
	mux.HandleFunc("DELETE /api/uploads/{key}", s.seated(s.serveCancel))
}

// pictureTypes are the only content types that are served inline. None of them can contain a script.
var pictureTypes = []string{"image/png", "image/jpeg", "image/gif", "image/webp"}

var errManyFetches = retryLater("you have requested too many files: try again in a moment")

// attachment returns the message whose file a request asks for, if the guest sees it.
func (g *guest) attachment(r *http.Request) (talk.Message, error) {
	if !g.fetches.Allow() {
		return talk.Message{}, errManyFetches
	}
	m, ok := g.reader.Message(r.PathValue("id"))
	if !ok || m.File == (talk.File{}) {
		return talk.Message{}, refusal{http.StatusNotFound, "this chat has no such file"}
	}
	return m, nil
}

// A progressView is one line of the answer to a fetch. The last has Done or Error.
type progressView struct {
	Have  int64  `json:"have,omitempty"`
	Done  bool   `json:"done,omitempty"`
	Error string `json:"error,omitempty"`
}

// serveFetch downloads an attachment from the mesh to this host. It is a separate request so that the page
// can show progress and errors, which the browser's own download would hide.
func (s *Server) serveFetch(w http.ResponseWriter, r *http.Request, g *guest) error {
	m, err := g.attachment(r)
	if err != nil {
		return err
	}
	s.fetch(w, r, g, []talk.Message{m})
	return nil
}

// fetch downloads attachments to this host, and reports the progress of all together.
func (s *Server) fetch(w http.ResponseWriter, r *http.Request, g *guest, messages []talk.Message) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	var reported time.Time
	report := func(v progressView) {
		reported = time.Now()
		if json.NewEncoder(w).Encode(v) == nil {
			_ = http.NewResponseController(w).Flush() // a broken connection ends the request's context
		}
	}
	var complete int64
	for _, m := range messages {
		file, err := g.reader.Fetch(r.Context(), m.ID, func(have int64) {
			if time.Since(reported) >= progressInterval {
				report(progressView{Have: complete + have})
			}
		})
		if err != nil {
			report(progressView{Error: s.explain(err).reason})
			return
		}
		file.Close()
		complete += m.File.Size
	}
	report(progressView{Done: true})
}

// serveFile returns an attachment as a picture or as a download, and never as a page.
func (s *Server) serveFile(w http.ResponseWriter, r *http.Request, g *guest) error {
	m, err := g.attachment(r)
	if err != nil {
		return err
	}
	file, err := g.reader.Fetch(r.Context(), m.ID, nil)
	if err != nil {
		return err
	}
	defer file.Close()
	contentType, err := sniff(file)
	if err != nil {
		return err
	}
	disposition := "inline"
	if !slices.Contains(pictureTypes, contentType) {
		contentType = "application/octet-stream"
		disposition = "attachment"
	}
	name := baseName(m.File.Name) // the browser replaces what its own file system does not allow
	if strings.ContainsFunc(name, talk.IsUnsafeInName) {
		name = fileName(m.File)
	}
	setFileHeaders(w.Header(), contentType, disposition, name)
	w.Header().Set("ETag", `"`+m.File.SHA256+`"`)
	http.ServeContent(w, r, "", m.File.ModTime(), file)
	return nil
}

// servePreview returns the thumbnail of an attachment.
func (s *Server) servePreview(w http.ResponseWriter, r *http.Request, g *guest) error {
	m, err := g.attachment(r)
	if err != nil {
		return err
	}
	preview, err := g.reader.Preview(r.Context(), m.ID)
	if err != nil {
		return err
	}
	setFileHeaders(w.Header(), "image/jpeg", "inline", "preview.jpg")
	http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(preview))
	return nil
}

func setFileHeaders(h http.Header, contentType, disposition, name string) {
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": name}))
	h.Set("Content-Security-Policy", filePolicy)
}

// sniff returns the type of a file by its first bytes.
func sniff(file *os.File) (string, error) {
	head := make([]byte, 512)
	n, err := file.ReadAt(head, 0)
	if err != nil && err != io.EOF {
		return "", err
	}
	return http.DetectContentType(head[:n]), nil
}

// baseName strips both Unix and Windows directories from a name.
func baseName(name string) string {
	return cmp.Or(name[strings.LastIndexAny(name, `/\`)+1:], "file")
}

// fileName returns the name under which a file is shown.
func fileName(f talk.File) string { return usertext.Line(baseName(f.Name)) }
