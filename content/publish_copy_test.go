package content

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/filemq"
)

func TestPublishedCopyIsAConsistentSnapshot(t *testing.T) {
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	for _, c := range []struct {
		ctx  context.Context
		then string // the content when the copy is made
		want error
	}{
		{t.Context(), "first, and more", nil},
		{t.Context(), "fir", filemq.ErrChanged},
		{ended, "first, and more", context.Canceled},
	} {
		path := filepath.Join(t.TempDir(), "log")
		err := os.WriteFile(path, []byte("first"), 0o600)
		before, statErr := os.Stat(path)
		if err := errors.Join(err, statErr, os.WriteFile(path, []byte(c.then), 0o600)); err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		err = copyFile(c.ctx, &got, path, before)
		if !errors.Is(err, c.want) || err == nil && got.String() != "first" {
			t.Errorf("of %q, the copy has %q: %v", c.then, &got, err)
		}
	}
}
