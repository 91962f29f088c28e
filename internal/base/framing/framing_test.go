package framing

import (
	"errors"
	"io"
	"testing"
)

func TestACursorReturnsNothingAfterItsFirstFailure(t *testing.T) {
	c := Cursor{Rest: []byte("abc")}
	if b, ok := c.Take(2); !ok || string(b) != "ab" || cap(b) != 2 {
		t.Errorf("took %q with a capacity of %d, want ab without room to append", b, cap(b))
	}
	if b, ok := c.Take(2); ok {
		t.Errorf("took %q from a single byte", b)
	}
	c.Fail(io.ErrUnexpectedEOF)
	c.Fail(io.ErrNoProgress)
	if !errors.Is(c.Err, io.ErrUnexpectedEOF) {
		t.Errorf("the error is %v, want the first", c.Err)
	}
	if _, ok := c.Take(0); ok {
		t.Error("took an empty field after a failure")
	}
}
