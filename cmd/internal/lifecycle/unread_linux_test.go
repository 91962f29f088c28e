package lifecycle

import (
	"context"
	"errors"
	"io"
	"os"
	"testing"
	"testing/synctest"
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

// A fullPipe is a stream whose writes stay blocked, although its reader may read from file.
type fullPipe struct {
	reader
	file *os.File
}

func (p *fullPipe) File() *os.File { return p.file }

// A blocked write resumes only when a whole page is free, which can take much longer than StallTimeout.
func TestSmallReadsFromAFullPipeCountAsProgress(t *testing.T) {
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	defer w.Close()
	const reads = 10
	if _, err := w.Write(make([]byte, reads)); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		pipe := &fullPipe{file: w}
		pipe.block(t)
		signaled, cancel := context.WithCancel(t.Context())
		cancel()
		_, s := OwnStreams(signaled, pipe, io.Discard)
		done := printAsync(s.Stdout(), "a\n")
		for i := range reads {
			advance(StallTimeout / 2)
			if len(done) > 0 {
				t.Fatalf("the write was abandoned after %d reads: %v", i, <-done)
			}
			if _, err := r.Read(make([]byte, 1)); err != nil {
				t.Fatal(err)
			}
		}
		if err := <-done; !errors.Is(err, errStalled) {
			t.Errorf("after the last read, the write returns %v", err)
		}
	})
}
