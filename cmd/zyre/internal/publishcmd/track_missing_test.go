package publishcmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
	"github.com/zyremesh/go-zyre/filemq"
	"github.com/zyremesh/go-zyre/filemq/memstore"
)

func TestTrackNamesWhatHasFailed(t *testing.T) {
	opt := trackOptions{src: t.TempDir(), dst: t.TempDir()}
	for _, name := range []string{"sub/full", "later", "on its way", ".hidden", "x.ln"} {
		write(t, filepath.Join(opt.src, name), "text")
	}
	var failed failedCopies
	for _, name := range []string{"sub/full", "later", "removed"} {
		failed.note(&filemq.Event{Kind: filemq.Failed, Entry: filemq.Entry{Path: name}})
	}
	failed.note(&filemq.Event{Kind: filemq.Delivered, Entry: filemq.Entry{Path: "later"}})
	empty := memstore.New(memstore.Options{})
	err := opt.missing(t.Context(), &failed, empty, empty)
	if err == nil || !strings.HasPrefix(err.Error(), "1 not copied to "+opt.dst+": sub/full;") {
		t.Errorf("got %v", err)
	}
}

func TestTrackForATimeFailsIfAFileCannotBeCopied(t *testing.T) {
	t.Parallel()
	src := t.TempDir()
	write(t, filepath.Join(src, "good"), "text")
	args := []string{"track", src, t.TempDir(), "--for", "1ms", "--log-level", "off"}
	if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	if err := os.WriteFile(filepath.Join(src, "bad\nname"), nil, 0o600); err != nil {
		t.Skipf("no such names here: %v", err)
	}
	if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitFailure || !strings.Contains(stderr, "1 not copied") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}
