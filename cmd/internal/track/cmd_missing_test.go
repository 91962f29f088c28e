package track

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
	"github.com/zyremesh/go-zyre/internal/testing/hosttest"
)

func TestTrackWithATimeLimitFailsIfAFileCannotBeCopied(t *testing.T) {
	t.Parallel()
	src := t.TempDir()
	hosttest.WriteFile(t, filepath.Join(src, "good"), "text")
	dst := t.TempDir()
	args := []string{"track", src, dst, "--for", "1ms", "--log-level", "off"}
	if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitOK {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
	if text, err := os.ReadFile(filepath.Join(dst, "good")); string(text) != "text" {
		t.Errorf("after exit code 0, the copy contains %q: %v", text, err)
	}
	if err := os.WriteFile(filepath.Join(src, "bad\nname"), nil, 0o600); err != nil {
		t.Skipf("no such names here: %v", err)
	}
	if code, _, stderr := clitest.Execute(t, "", args...); code != cli.ExitFailure || !strings.Contains(stderr, "could not copy 1 file") {
		t.Errorf("exit code %d, stderr %q", code, stderr)
	}
}
