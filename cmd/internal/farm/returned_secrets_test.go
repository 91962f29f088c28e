package farm

import (
	"encoding/binary"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/farm/tree"
	"github.com/zyremesh/go-zyre/internal/testing/check"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestOnlyASecretThatIsNamedExactlyIsReturned(t *testing.T) {
	dir := t.TempDir()
	c := check.Must(watchReturned(t.Context(), dir, tree.Patterns{"**", "named-page.token"}, nil))
	hosttest.WriteFiles(t, dir, "chat/identity", "chat/identity.lock", "chat/web-token", "log-page.token", "named-page.token", "report")
	var returned []string
	var notes strings.Builder
	check.NoError(t, c.Send(t.Context(), func(chunk []byte) error {
		if _, n := binary.Uvarint(chunk[1:]); chunk[0] == fileMark {
			returned = append(returned, string(chunk[1+n:]))
		}
		return nil
	}, &notes))
	check.Equal(t, "the returned files", strings.Join(returned, " "), "named-page.token report")
	check.Equal(t, "the notes", strings.Count(notes.String(), "is not returned"), 4)
	wantFiles(t, dir, "")
}
