package boxfile

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestABoxOfZerosIsSetAside(t *testing.T) {
	path := filepath.Join(t.TempDir(), "box")
	zeros := strings.Repeat("\x00", 8192)
	hosttest.WriteFile(t, path, "text"+zeros)
	if _, err := OpenWhole(t.Context(), path, nil); err == nil || Damaged(err) {
		t.Errorf("a file of another program: %v", err)
	}
	hosttest.WriteFile(t, path, zeros)
	if _, err := Open(t.Context(), path, nil); !Damaged(err) {
		t.Errorf("without the lock: %v", err)
	}
	f, err := OpenWhole(t.Context(), path, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if report, err := f.TakeRescue(t.Context()); report != "0 pending letters were recovered, and the box has lost its ID" || err != nil {
		t.Errorf("got %q, %v", report, err)
	}
	hosttest.AwaitFile(t, path+".damaged", zeros)
}
