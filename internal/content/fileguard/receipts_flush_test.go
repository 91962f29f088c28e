package fileguard

import (
	"errors"
	"io/fs"
	"testing"
)

// Repeating a receipt writes nothing, so on a closed file only the flush can fail.
func TestPutReportsAFailedFlush(t *testing.T) {
	r := Receipt{Name: "a", Sender: "ann", SHA256: digestOf("a").String()}
	s := openWith(t, nil, r)
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	if err := s.Put(r); !errors.Is(err, fs.ErrClosed) {
		t.Errorf("got %v, want %v", err, fs.ErrClosed)
	}
}
