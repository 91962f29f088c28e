package farm

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/base/disk"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestAJobLogIsReadableDuringItsRun(t *testing.T) {
	const old = logHeader + "\n1\tjob\told\tw\t\t1\t0\t\t\tok\n"
	for name, c := range map[string]struct {
		text, want string
		resume     bool
	}{
		"new":         {"", logHeader + "\n", false},
		"overwritten": {old, logHeader + "\n", false},
		"resumed":     {old, old, true},
	} {
		path := filepath.Join(t.TempDir(), "jobs")
		hosttest.WriteFile(t, path, c.text)
		l, err := openLog(path, "job", c.resume, io.Discard)
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		err = l.begin("")
		readable, readErr := os.ReadFile(path)
		if err := errors.Join(err, readErr, l.add(&Result{Job: &Job{Input: "new"}, Verdict: OK}, "")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if string(readable) != c.want {
			t.Errorf("%s: the log begins with %q, want %q", name, readable, c.want)
		}
		if text, err := os.ReadFile(path); !strings.Contains(string(text), "\tnew\t") {
			t.Errorf("%s: read %q, %v", name, text, err)
		}
		if _, err := openLog(path, "job", true, io.Discard); !errors.Is(err, disk.ErrInUse) {
			t.Errorf("%s: a second run got %v", name, err)
		}
		if err := l.close(); err != nil {
			t.Errorf("%s: closing: %v", name, err)
		}
	}
}
