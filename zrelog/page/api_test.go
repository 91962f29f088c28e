package page

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"
)

// Terminals obey U+009B, which encoding/json leaves as it is.
func TestAnswersHaveNoControlCharacters(t *testing.T) {
	if got := string(message("x", "a\u009b")); got != "event: x\ndata: \"a\\u009b\"\n\n" {
		t.Errorf("in the stream: %q", got)
	}
	p := &Page{opt: Options{Log: slog.New(slog.DiscardHandler)}}
	w := httptest.NewRecorder()
	p.answer(w, httptest.NewRequest("GET", "/", nil), func(context.Context, *http.Request) (any, error) { return "a\u009b31mb", nil })
	if got := w.Body.String(); got != `"a\u009b31mb"`+"\n" {
		t.Errorf("%q", got)
	}
}
