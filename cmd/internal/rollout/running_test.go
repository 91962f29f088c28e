package rollout

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/rollout/engine"
	"github.com/zyremesh/go-zyre/internal/testing/check"
)

func TestReadVersion(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "version")
	for text, want := range map[string]string{
		"1.2":                                 "1.2",
		" 1.2 β\t\nbuilt today\n":             "1.2 β",
		"\ufeff1.2\r\n":                       "1.2",
		"\xff\xfe1\x00.\x002\x00\r\x00\n\x00": "1.2",
		"\xfe\xff\x001\x00\n\xd8":             "1",
		"1\x002\x00":                          "",
		"1\x00\x00":                           "1",
		"1.2\x00":                             "1.2",
		"\ufeff1.2\r\nM\xfcller":              "1.2",
		"1.2\x1b[2J\u202e\xff":                "1.2?[2J??",
		"1.2\n" + strings.Repeat("β\x00", 1<<16): "1.2",
		strings.Repeat("x", 1<<16):               strings.Repeat("x", engine.MaxLabel),
		"":                                       "",
		" \r\n1.2\n":                             "",
		strings.Repeat("\x00", 16):               "",
	} {
		check.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		if got, err := readVersion(path); got != want || (err != nil) != (want == "") {
			t.Errorf("a file with %.40q gives %q and %v, want %q", text, got, err, want)
		}
	}
	for _, path := range []string{dir, filepath.Join(dir, "missing"), os.DevNull} {
		if got, err := readVersion(path); got != "" || err == nil {
			t.Errorf("%s gives %q and %v, want an error", path, got, err)
		}
	}
}
