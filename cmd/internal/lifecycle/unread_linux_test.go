package lifecycle

import (
	"os"
	"testing"
)

func TestEveryReadFromAPipeIsVisible(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	_, s := OwnStreams(t.Context(), w, w)
	if _, err := s.Stdout().Write(make([]byte, 100)); err != nil {
		t.Fatal(err)
	}
	if _, err := r.Read(make([]byte, 1)); err != nil {
		t.Fatal(err)
	}
	if n := unreadBytes(s.stdout.File(), s.stdout.info); n != 99 {
		t.Errorf("%d bytes are unread, want 99", n)
	}
	if !s.areSameFile() {
		t.Error("one pipe counts as two destinations")
	}
}
