//go:build unix

package farm

import (
	"io"
	"os"
	"path/filepath"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAPrivateResultStaysPrivate(t *testing.T) {
	from, to := t.TempDir(), t.TempDir()
	c := check.Must(watchReturned(t.Context(), from, tree.Patterns{"out"}, nil))
	hosttest.Mkdir(t, filepath.Join(from, "out"), 0o755)
	hosttest.Mkdir(t, filepath.Join(from, "out/closed"), 0o700)
	for name, mode := range map[string]os.FileMode{"out/closed/f": 0o644, "out/private": 0o600, "out/public": 0o755} {
		hosttest.WriteFile(t, filepath.Join(from, name), "x")
		hosttest.Chmod(t, filepath.Join(from, name), mode)
	}
	var chunks []string
	check.NoError(t, c.Send(t.Context(), func(chunk []byte) error {
		chunks = append(chunks, string(chunk))
		return nil
	}, io.Discard))
	check.NoError(t, download(open(t, to, false, "out"), 1, chunks...))

	usual := filepath.Join(t.TempDir(), "usual")
	check.NoError(t, os.WriteFile(usual, nil, 0o666))
	hosttest.WantModes(t, filepath.Join(to, "1/out"), map[string]string{"closed/f": "-rw-------", "private": "-rw-------", "public": hosttest.Mode(usual)})
}
