package publishcmd

import (
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/zyre/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/zyre/internal/clitest"
)

func TestPublishNamesWhatItLeavesOut(t *testing.T) {
	t.Parallel()
	port, in := clitest.Port(t), t.TempDir()
	receiver(t, port, in, "bob")
	dir := pictures(t)
	write(t, filepath.Join(dir, "short.ln"), "no receiver takes this name")
	code, stdout, stderr := clitest.Execute(t, "", clitest.OnLoopback(port, "publish", dir, "--json", "--wait", "1m")...)
	if code != cli.ExitFailure || !strings.Contains(stdout, `"left_out":4}`) {
		t.Errorf("exit code %d, stdout %q", code, stdout)
	}
	for _, want := range []string{
		"1 left out (hidden):", ".hidden", "2 left out (backup or temporary file):", "a.jpg~", "Thumbs.db",
		"1 left out (name that cannot travel):", "short.ln: ", "not everything was sent",
	} {
		if !strings.Contains(stderr, want) {
			t.Errorf("no %q in %q", want, stderr)
		}
	}
	becomes(t, filepath.Join(in, "pictures", "2026", "c.jpg"), "2026/c.jpg")
}

func TestPublishTakesALinkedFolder(t *testing.T) {
	dir := t.TempDir()
	write(t, filepath.Join(dir, "v12", "a"), "text")
	for name, target := range map[string]string{"latest": "v12", "v12/file": "a", "v12/loop": ".", "v12/broken": "nothing"} {
		if err := os.Symlink(target, filepath.Join(dir, name)); err != nil {
			t.Skipf("no symbolic links: %v", err)
		}
	}
	if _, err := os.Readlink(filepath.Join(dir, "latest")); err != nil {
		t.Skipf("no symbolic links: %v", err)
	}
	var p publishJob
	if err := p.take([]string{filepath.Join(dir, "latest")}); err != nil {
		t.Fatal(err)
	}
	if len(p.files) != 2 || p.files[0].name != "latest/a" || p.files[1].name != "latest/file" {
		t.Errorf("files: %+v", p.files)
	}
	if len(p.left[folderLink]) != 1 || len(p.left[brokenLink]) != 1 || p.left.failure() != nil {
		t.Errorf("left out: %+v", p.left)
	}
}

func TestTheListOfWhatIsLeftOutIsShortAndSafe(t *testing.T) {
	var left leftOut
	for i := range 1000 {
		left.add(hiddenName, fmt.Sprint(".", i), nil)
	}
	left.addError("bell\a", &fs.PathError{Op: "open", Path: "bell\a", Err: fs.ErrPermission})
	var text, log strings.Builder
	left.report(&text, slog.New(slog.NewTextHandler(&log, nil)))
	for _, want := range []string{"1000 left out (hidden):\n  .0\n", "and 990 more", "1 left out (unreadable):", ": permission denied\n"} {
		if !strings.Contains(text.String(), want) {
			t.Errorf("no %q in %q", want, &text)
		}
	}
	if strings.Count(text.String(), "\n") != 14 || strings.Contains(text.String(), "\a") {
		t.Errorf("printed %q", &text)
	}
	if !strings.Contains(log.String(), "file=.999 ") || left.failure() == nil {
		t.Errorf("the log lacks the last name, or nothing has failed: %v", left.failure())
	}
}
