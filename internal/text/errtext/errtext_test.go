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
