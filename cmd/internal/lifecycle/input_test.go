package lifecycle

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestAnInterruptedFileFailsUnlessAllWasRead(t *testing.T) {
	path := filepath.Join(t.TempDir(), "input")
	check.NoError(t, os.WriteFile(path, []byte("abc"), 0o600))
	for count, want := range map[int]error{0: errUnreadInput, 2: errUnreadInput, 3: io.EOF} {
		file := check.Must(os.Open(path))
		ctx, cancel := context.WithCancel(t.Context())
		in := InterruptibleInput(ctx, file)
		check.Must(io.ReadFull(in, make([]byte, count)))
		cancel()
		for range 2 { // A caller that only peeks may discard the first error.
			if n, err := in.Read(make([]byte, 10)); n != 0 || !errors.Is(err, want) {
				t.Errorf("after %d bytes: read %d more, with error %v, want %v", count, n, err, want)
			}
		}
		check.NoError(t, file.Close())
	}
}

func TestAnInterruptedPipeEndsWithoutReadingMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, w := io.Pipe()
		defer w.Close()
		ctx, cancel := context.WithCancel(t.Context())
		go func() {
			_, _ = io.WriteString(w, "abc")
			synctest.Wait()
			cancel()
		}()
		check.Equal(t, "input", string(check.Must(io.ReadAll(InterruptibleInput(ctx, r)))), "abc")
		rest := strings.NewReader("def")
		check.Must(io.ReadAll(InterruptibleInput(ctx, rest)))
		synctest.Wait()
		check.Equal(t, "unread bytes", rest.Len(), 3)
	})
}
