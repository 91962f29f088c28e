package chat

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

func TestSafeName(t *testing.T) {
	for name, want := range map[string]string{
		"Plan für 2027.txt": "Plan für 2027.txt", "../../.bashrc": "bashrc", `C:\x\a.txt`: "a.txt", "..": "file", "": "file", "a/": "file",
		"-rf": "rf", "a.txt:stream": "a.txt_stream", "a. . ": "a", "nul": "_nul", "Com1 .tar.gz": "_Com1 .tar.gz", "console": "console",
		"a\x1b\n\u202egpj.exe": "a___gpj.exe", strings.Repeat("é", 150) + ".txt": strings.Repeat("é", 100) + ".txt",
	} {
		if got := safeName(name); got != want {
			t.Errorf("%q becomes %q, want %q", name, got, want)
		}
	}
}

func TestSaveNewKeepsWhatIsThere(t *testing.T) {
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, "plan (2).txt"), 0o700))
	for _, text := range []string{"first", "second"} {
		_, err := saveNew(dir, "plan.txt", strings.NewReader(text))
		must(t, err)
	}
	for name, want := range map[string]string{"plan.txt": "first", "plan (3).txt": "second"} {
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || string(got) != want {
			t.Errorf("%s contains %q, %v; want %q", name, got, err, want)
		}
	}

	broken := errors.New("broken")
	if _, err := saveNew(dir, "half", io.MultiReader(strings.NewReader("a"), iotest.ErrReader(broken))); !errors.Is(err, broken) {
		t.Errorf("got %v", err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 3 {
		t.Errorf("the folder has %v, %v", left, err)
	}
}
