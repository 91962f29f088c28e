package web

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

const (
	// filePolicy keeps an attachment from running or loading anything, should a browser ever show it.
	filePolicy = "sandbox; default-src 'none'; frame-ancestors 'none'"
	// progressInterval is the minimum interval between progress reports.
	progressInterval = 200 * time.Millisecond
)

// pictureTypes are the only content types that are served inline. None of them can contain a script.
var pictureTypes = []string{"image/png", "image/jpeg", "image/gif", "image/webp"}

// serveUpload attaches the body of a request to a conversation.
func (s *Server) serveUpload(w http.ResponseWriter, r *http.Request, g *guest) error {
	switch {
	case r.ContentLength < 0:
		return refusal{http.StatusLengthRequired, "an upload must state its length"}
	case r.ContentLength > maxUpload:
		return refusal{http.StatusRequestEntityTooLarge, fmt.Sprintf("a guest can send files of up to %d MiB", maxUpload>>20)}
	}
	query := r.URL.Query()
	return g.once(query.Get("key"), func() error {
		if !g.uploads.Allow() || !g.volume.AllowN(time.Now(), int(r.ContentLength>>20)) {
			return retryLater("you have sent many files, so this one is delayed")
		}
		body := idleTimeoutReader{body: r.Body, control: http.NewResponseController(w)}
		if err := g.attach(s.ctx, conversation(query.Get("conversation")), baseName(query.Get("name")), sizedBody{body, r.ContentLength}); err != nil {
			_, _ = io.Copy(io.Discard, body) // browsers read the response only after they have sent the whole body
			return err
		}
		w.WriteHeader(http.StatusOK)
		return nil
	})
}

// A sizedBody is the body of a request with its Content-Length.
type sizedBody struct {
	io.Reader
	size int64
}

func (b sizedBody) Size() int64 { return b.size }

// attachment returns the message whose file a request asks for, if the guest sees it.
func (g *guest) attachment(r *http.Request) (talk.Message, error) {
	if !g.fetches.Allow() {
		return talk.Message{}, retryLater("you have asked for many files: try again in a moment")
	}
	m, ok := g.seat.Message(r.PathValue("id"))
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
	w.Header().Set("Content-Type", "application/x-ndjson")
	var reported time.Time
	report := func(v progressView) {
		reported = time.Now()
		if json.NewEncoder(w).Encode(v) == nil {
			_ = http.NewResponseController(w).Flush() // a broken connection ends the request's context
		}
	}
	file, err := g.seat.Fetch(r.Context(), m.ID, func(have int64) {
		if time.Since(reported) >= progressInterval {
			report(progressView{Have: have})
		}
	})
	if err != nil {
		report(progressView{Error: s.explain(err).reason})
		return nil
	}
	file.Close()
	report(progressView{Done: true})
	return nil
}

// serveFile returns an attachment as a picture or as a download, and never as a page.
func (s *Server) serveFile(w http.ResponseWriter, r *http.Request, g *guest) error {
	m, err := g.attachment(r)
	if err != nil {
		return err
	}
	file, err := g.seat.Fetch(r.Context(), m.ID, nil)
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
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Disposition", mime.FormatMediaType(disposition, map[string]string{"filename": fileName(m.File)}))
	h.Set("Content-Security-Policy", filePolicy)
	h.Set("Cache-Control", "private, max-age=86400, immutable")
	h.Set("ETag", `"`+m.File.SHA256+`"`)
	http.ServeContent(w, r, "", time.Time{}, file)
	return nil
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

// fileName returns the name under which a file is shown and saved.
func fileName(f talk.File) string { return safetext.Line(baseName(f.Name)) }
