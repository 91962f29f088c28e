package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zyremesh/go-zyre/cmd/internal/cli"
	"github.com/zyremesh/go-zyre/cmd/internal/clitest"
)

// Every command has a manual page with its example. Repeated runs write the same page.
func TestManual(t *testing.T) {
	t.Setenv("SOURCE_DATE_EPOCH", "1000000000")
	dir := filepath.Join(t.TempDir(), "man1")
	if code, _, stderr := clitest.Execute(t, "", "man", dir); code != cli.ExitOK {
		t.Fatalf("exit code %d: %s", code, stderr)
	}
	for page, want := range map[string]string{
		"zyre": "Sep 2001", "zyre-peers": "zyre peers", "zyre-log-collect": "--db mesh.db", "zyre-gossip-serve": "tcp://*:5670",
	} {
		text, err := os.ReadFile(filepath.Join(dir, page+".1"))
		if plain := strings.ReplaceAll(string(text), `\`, ""); err != nil || !strings.Contains(plain, want) {
			t.Errorf("%s: %v, no %q in %q", page, err, want, plain)
		}
	}
}
