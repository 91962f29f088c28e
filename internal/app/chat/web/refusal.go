package web

import (
	"errors"
	"io/fs"
	"net/http"
	"os"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/zyremesh/go-zyre/internal/app/chat/talk"
	"github.com/zyremesh/go-zyre/internal/text/safetext"
)

// A refusal is an error with its HTTP status.
type refusal struct {
	status int
	reason string
}

func (r refusal) Error() string { return r.reason }

// notYet returns a refusal after which the page tries again by itself.
func notYet(reason string) refusal { return refusal{http.StatusTooManyRequests, reason} }

var (
	errBrokenOff  = notYet("the upload has broken off")
	errUnreadable = refusal{http.StatusBadRequest, "the chat cannot read this request: load the page again"}
)

// explain returns what a guest is told of an error. Only the host learns the details of a disk's fault.
func (s *Server) explain(err error) refusal {
	var known refusal
	var pathErr *fs.PathError
	var linkErr *os.LinkError
	status := http.StatusUnprocessableEntity
	switch {
	case errors.As(err, &known):
		status = known.status
	case s.ctx.Err() != nil:
		return notYet("The chat has ended.")
	case errors.As(err, &pathErr), errors.As(err, &linkErr):
		s.notice("Something of a guest cannot be stored: %v.", err)
		return refusal{http.StatusInsufficientStorage, "The host's computer cannot store this. Its disk may be full."}
	case errors.Is(err, talk.ErrDismissed):
		status = http.StatusForbidden
	case errors.Is(err, talk.ErrNotHere):
		status = http.StatusNotFound
	}
	return refusal{status, safetext.Line(sentence(err))}
}

func (s *Server) refuse(w http.ResponseWriter, err error) {
	r := s.explain(err)
	http.Error(w, r.reason, r.status)
}

// sentence returns an error with a capital and a period.
func sentence(err error) string {
	text := err.Error()
	first, size := utf8.DecodeRuneInString(text)
	return string(unicode.ToUpper(first)) + strings.TrimSuffix(text[size:], ".") + "."
}
