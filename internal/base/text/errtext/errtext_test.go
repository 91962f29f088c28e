package errtext

import (
	"errors"
	"io"
	"io/fs"
	"testing"
)

func TestNewMatchesAllErrorsAndKeepsItsText(t *testing.T) {
	path := &fs.PathError{Op: "open", Path: "x", Err: fs.ErrNotExist}
	err := New("no x", io.EOF, path)
	var as *fs.PathError
	if err.Error() != "no x" || !errors.Is(err, io.EOF) || !errors.Is(err, fs.ErrNotExist) || !errors.As(err, &as) || as != path {
		t.Errorf("%v, as %v", err, as)
	}
}

func TestReceivedMatchesOnlyAnErrorInItsText(t *testing.T) {
	for text, want := range map[string]bool{"open x: file does not exist": true, "open x: permission denied": false} {
		if err := Received(text, fs.ErrNotExist); err.Error() != text || errors.Is(err, fs.ErrNotExist) != want {
			t.Errorf("%q: got %q, and want a match to be %t", text, err, want)
		}
	}
}
