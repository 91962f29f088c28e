package web

import (
	"errors"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/base/text/usertext"
	"github.com/zyremesh/go-zyre/internal/chat/talk"
)

// A refusal is an error with its HTTP status.
type refusal struct {
	status int
	reason string
}

func (r refusal) Error() string { return r.reason }

// retryLater returns a refusal that the page retries automatically.
func retryLater(reason string) refusal { return refusal{http.StatusTooManyRequests, reason} }

var (
	errInterrupted = retryLater("the upload was interrupted")
	errUnreadable  = refusal{http.StatusBadRequest, "the chat cannot read this request: reload the page"}
)

// explain converts an error to the response for a guest. Disk errors contain paths, so only the host sees
// their details.
func (s *Server) explain(err error) refusal {
	var known refusal
	status := http.StatusUnprocessableEntity
	switch {
	case errors.As(err, &known):
		status = known.status
	case s.ctx.Err() != nil:
		return retryLater("The chat has ended.")
	case errors.As(err, new(*fs.PathError)), errors.As(err, new(*os.LinkError)):
		s.notice("Cannot store a guest's file or message: %v.", err)
		return refusal{http.StatusInsufficientStorage, "The host's computer cannot store this. Its disk may be full."}
	case errors.Is(err, talk.ErrDismissed):
		status = http.StatusForbidden
	case errors.Is(err, talk.ErrUnavailable), errors.Is(err, talk.ErrNoPreview):
		status = http.StatusNotFound
	case errors.Is(err, talk.ErrTooLarge):
		status = http.StatusRequestEntityTooLarge
	case errors.Is(err, talk.ErrNoSpace):
		status = http.StatusInsufficientStorage
	}
	return refusal{status, usertext.Line(sentence(err))}
}

func (s *Server) refuse(w http.ResponseWriter, err error) {
	r := s.explain(err)
	http.Error(w, r.reason, r.status)
}

// sentence formats an error with an initial capital and a final period.
func sentence(err error) string {
	text := err.Error()
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
