package talk

import (
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/chat/history"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
	"github.com/zyremesh/go-zyre/zyre"
)

func TestFilesOfZerosAreSetAside(t *testing.T) {
	zeros := strings.Repeat("\x00", 100)
	for _, text := range []string{"", zeros, `{"version":1}` + "\n" + zeros} {
		f := newFixture(t)
		st := &state{dir: t.TempDir()}
		files := []string{history.JournalFile, profileFile, identityFile}
		for _, name := range files {
			hosttest.WriteFile(t, filepath.Join(st.dir, name), text)
		}
		err := f.loadState(st, new(zyre.Config), Options{})
		if err := errors.Join(err, st.close()); err != nil {
			t.Errorf("%q: %v", text, err)
		}
		for _, name := range files {
			hosttest.AwaitFile(t, filepath.Join(st.dir, name+".damaged"), text)
		}
	}
}
